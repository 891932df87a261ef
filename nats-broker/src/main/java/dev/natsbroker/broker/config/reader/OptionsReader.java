package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.StaplingMode;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.config.conf.ConfigDocument;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the values of one configuration file into options; each group of keys has its own reader. */
public final class OptionsReader {
    private final ConfigDocument document;
    private final BrokerOptions base;
    private final BrokerOptionsBuilder options;
    private final Problems problems = new Problems();
    private final Keys keys = new Keys();
    private final OperatorReader operator;
    private boolean hasAuthorizationBlock;
    private @Nullable StaplingMode stapling;

    public OptionsReader(ConfigDocument document, BrokerOptions base, ConfigFiles files, MappingCheck mappingCheck) {
        this.document = document;
        this.base = base;
        this.options = base.toBuilder();
        ServerKeys.addTo(keys, options);
        LimitKeys.addTo(keys, options, problems);
        LogKeys.addTo(keys, options, problems);
        JetStreamReader.addTo(keys, options, problems);
        UnsupportedParts.addTo(keys);
        operator = new OperatorReader(files, problems);
        operator.addTo(keys);
        addSecurity(files, mappingCheck);
    }

    private void addSecurity(ConfigFiles files, MappingCheck mappingCheck) {
        PermissionsReader permissions = new PermissionsReader(problems);
        UsersReader users = new UsersReader(problems, permissions);
        MappingsReader mappings = new MappingsReader(problems, mappingCheck);
        LoginNames names = new LoginNames(problems);
        AuthorizationReader authorization = new AuthorizationReader(problems, permissions, users, names);
        AccountsReader accounts = new AccountsReader(problems, permissions, users, mappings, names);
        TlsReader tls = new TlsReader(files);
        keys.add((key, value) -> authorization(authorization.read(value)), "authorization")
                .text(user -> options.authorization(a -> a.noAuthUser(user.isEmpty() ? null : user)), "no_auth_user")
                .add((key, value) -> options.accounts(accounts.read(value)), "accounts")
                .add((key, value) -> options.mappings(mappings.read(value)), "mappings", "maps")
                .add((key, value) -> options.tls(tls.read(value)), "tls")
                .add((key, value) -> cluster(new ClusterReader(problems, permissions, tls).read(value)), "cluster")
                .add(
                        (key, value) -> leafNodes(new LeafNodesReader(problems, permissions, tls).read(value)),
                        "leafnodes",
                        "leaf")
                .add((key, value) -> gateway(new GatewayReader(problems, tls).read(value)), "gateway")
                .add((key, value) -> webSocket(new WebSocketReader(problems, tls).read(value)), "websocket", "ws")
                .add((key, value) -> mqtt(new MqttReader(problems, tls).read(value)), "mqtt")
                .add((key, value) -> console(new ConsoleReader(problems, tls).read(value)), "console")
                .add((key, value) -> stapling = StaplingReader.read(value), "ocsp")
                .add((key, value) -> proxies(new ProxiesReader(problems).read(value)), "proxies")
                .add((key, value) -> {}, "system_account", "system");
    }

    /** Replaces the authorization options with those of the block, except {@code no_auth_user}, which has its own key. */
    private void authorization(AuthorizationOptions block) {
        hasAuthorizationBlock = true;
        options.authorization(
                before -> block.toBuilder().noAuthUser(before.build().noAuthUser()));
    }

    private void cluster(ClusterOptions block) {
        options.cluster(before -> block.toBuilder());
    }

    private void leafNodes(LeafNodeOptions block) {
        options.leafNodes(before -> block.toBuilder());
    }

    private void gateway(GatewayOptions block) {
        options.gateway(before -> block.toBuilder());
    }

    private void proxies(List<String> trusted) {
        options.listen(listen -> listen.trustedProxies(trusted));
    }

    private void webSocket(WebSocketOptions block) {
        options.webSocket(before -> block.toBuilder());
    }

    private void console(ConsoleOptions block) {
        options.console(before -> block.toBuilder());
    }

    private void mqtt(MqttOptions block) {
        options.mqtt(before -> block.toBuilder());
    }

    public LoadedConfig read() {
        boolean empty = document.values().isEmpty();
        if (empty) {
            problems.warning(document.file() + ": config has no values or is empty");
        }
        problems.guard(this::systemAccount);
        document.values().forEach((key, value) -> problems.guard(() -> readKey(key, value)));
        problems.conclude();
        options.authorization(authorization ->
                authorization.operator(operator.options(base.authorization().operator())));
        if (!document.file().isEmpty()) {
            options.process(
                    process -> process.configFile(Path.of(document.file())).configDigest(document.digest()));
        }
        try {
            List<String> notes = new ArrayList<>(document.notes());
            notes.addAll(problems.notes());
            return new LoadedConfig(
                    StaplingReader.apply(stapling == null ? StaplingReader.modeOf(base) : stapling, build()),
                    problems.warnings(),
                    notes,
                    empty);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(document.file() + ": " + e.getMessage());
        }
    }

    /** If only the system account is defined, any {@code authorization} block rejects anonymous clients, as in nats-server. */
    private BrokerOptions build() {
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
        ConfigValue value = document.values().get("system_account");
        if (value == null) {
            value = document.values().get("system");
        }
        if (value != null) {
            String name = value.stringOrNull();
            if (name == null) {
                throw value.error("system account name must be a string");
            }
            options.systemAccount(name.isEmpty() ? null : name);
        }
    }

    private void readKey(String key, ConfigValue value) {
        Keys.Reader reader = keys.find(key);
        if (reader == null) {
            problems.unknownField(key, value);
        } else {
            reader.read(key, value);
        }
    }
}
