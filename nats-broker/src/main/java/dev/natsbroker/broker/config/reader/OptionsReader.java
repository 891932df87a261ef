package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.conf.ConfigDocument;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.option.ReadContext;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the values of one configuration file into options, by their declarations. */
public final class OptionsReader {

    private final ConfigDocument document;
    private final BrokerOptions base;
    private final OptionValues values = new OptionValues();
    private final Problems problems = new Problems();
    private final ReadContext context;
    private final LoginNames names = new LoginNames(problems);
    private final MappingsReader mappings;
    private boolean hasAuthorizationBlock;

    public OptionsReader(
            ConfigDocument document,
            BrokerOptions base,
            ConfigFiles files,
            Function<String, @Nullable String> environment,
            MappingCheck mappingCheck) {
        this.document = document;
        this.base = base;
        this.context = new ReadContext(problems, files, environment, this::structure);
        this.mappings = new MappingsReader(problems, mappingCheck);
    }

    public LoadedConfig read() {
        boolean empty = document.values().isEmpty();
        if (empty) {
            problems.warning(document.file() + ": config has no values or is empty");
        }
        problems.guard(this::systemAccount);
        document.values().forEach((key, value) -> problems.guard(() -> readKey(key, value)));
        problems.conclude();
        BrokerOptionsBuilder options = base.toBuilder().overlay(values);
        if (!document.file().isEmpty()) {
            options.process(
                    process -> process.configFile(Path.of(document.file())).configDigest(document.digest()));
        }
        try {
            List<String> notes = new ArrayList<>(document.notes());
            notes.addAll(problems.notes());
            BrokerOptions built = build(options);
            return new LoadedConfig(
                    built,
                    problems.warnings(),
                    Stream.concat(notes.stream(), DeniedReaders.noteOn(built).stream())
                            .toList(),
                    empty,
                    document.sources());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(document.file() + ": " + e.getMessage());
        }
    }

    /** If only the system account is defined, any {@code authorization} block rejects anonymous clients, as in nats-server. */
    private BrokerOptions build(BrokerOptionsBuilder options) {
        BrokerOptions built = options.build();
        return hasAuthorizationBlock
                        && built.hasOnlySystemAccount()
                        && built.authorization().equals(AuthorizationOptions.defaults())
                ? options.authorization(authorization -> authorization.required(true))
                        .build()
                : built;
    }

    /** Unlike the other keys, this key is only recognized in lower case. */
    private void systemAccount() {
        ConfigValue value = document.values()
                .getOrDefault("system_account", document.values().get("system"));
        if (value != null) {
            String name = value.stringOrNull();
            if (name == null) {
                throw value.error("system account name must be a string");
            }
            values.set(AuthorizationKeys.SYSTEM_ACCOUNT, ConfigScalars.emptyToNull(name));
        }
    }

    private void readKey(String key, ConfigValue value) {
        Declaration<?> option = Declarations.find(key);
        if (option == null) {
            problems.unknownField(key, value);
        } else {
            option.read(key, value, values, context);
        }
    }

    private @Nullable Object structure(ConfigEntry entry) {
        return switch (entry.option().key()) {
            case "accounts" -> AccountKeys.readAll(entry, names);
            case "mappings" -> mappings.read(entry.value());
            case "authorization" -> {
                hasAuthorizationBlock = true;
                yield names.addAuthorization(entry);
            }
            case "authorization.users" -> entry.guarded(UserKeys::readAll);
            case "authorization.default_permissions" -> entry.guarded(PermissionKeys::read);
            case "cluster.permissions", "cluster.authorization.permissions" -> PermissionKeys.read(entry);
            case "leafnodes.authorization" -> LeafUserKeys.readSingle(entry);
            case "leafnodes.authorization.users" -> LeafUserKeys.readAll(entry);
            default ->
                throw new IllegalStateException(
                        "no reader for " + entry.option().key());
        };
    }
}
