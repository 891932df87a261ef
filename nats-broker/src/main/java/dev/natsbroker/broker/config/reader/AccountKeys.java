package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.JetStreamAccountKeys;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.subject.Subjects;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of an account. */
public final class AccountKeys {

    private static final OptionBlock BLOCK = new OptionBlock();

    private static final Option<List<UserOptions>> USERS = BLOCK.option(
                    OptionType.custom(List.class, UserKeys::readAll), List.<UserOptions>of(), "users")
            .doc("its users");
    private static final Option<@Nullable PermissionOptions> DEFAULT_PERMISSIONS =
            BLOCK.optional(PermissionKeys.TYPE, "default_permissions").doc("permissions of users without their own");
    private static final Option<List<MappingOptions>> MAPPINGS = BLOCK.option(
                    OptionType.structure(), List.<MappingOptions>of(), "mappings", "maps")
            .doc("its subject mappings");
    private static final Option<List<ExportOptions>> EXPORTS = BLOCK.option(
                    OptionType.custom(List.class, ExportKeys::readAll), List.<ExportOptions>of(), "exports")
            .doc("see [exports and imports](#exports-and-imports)");
    private static final Option<List<ImportOptions>> IMPORTS = BLOCK.option(
                    OptionType.custom(List.class, ImportKeys::readAll), List.<ImportOptions>of(), "imports")
            .doc("likewise");
    private static final Option<@Nullable JetStreamAccountOptions> JETSTREAM = BLOCK.optional(
                    OptionType.custom(Object.class, JetStreamAccountKeys::read), "jetstream")
            .doc("see [JetStream for accounts](#jetstream-for-accounts)", "off");
    private static final Option<@Nullable TraceOptions> TRACING = BLOCK.optional(
                    OptionType.custom(Object.class, TraceReader::read), "msg_trace", "trace_dest")
            .doc("a subject or `{ dest, sampling }` for [traces](../tracing.md)");
    private static final Option<List<String>> VERIFIED_SENDER = BLOCK.option(
                    OptionType.STRINGS.inFile(AccountKeys::filters), List.of(), "verified_sender")
            .doc("subjects on which the server [names the publisher](../verified-sender.md)");
    public static final Declaration<?> NKEY =
            BLOCK.shorthand(AccountKeys::nkey, "nkey").doc("[without effect](#accepted-without-effect)");

    private static final OptionBlock LIMITS = BLOCK.block("limits")
            .expecting("Expected account limits to be a map, got {value}")
            .failingFast()
            .unknownKeys(entry -> entry.reportUnknown("Unknown field {key} parsing account limits"));
    private static final Option<Integer> MAX_CONNECTIONS = limit("client connections", "max_connections", "max_conn");
    private static final Option<Integer> MAX_SUBSCRIPTIONS =
            limit("subscriptions per connection", "max_subscriptions", "max_subs");
    private static final Option<Integer> MAX_PAYLOAD = limit("bytes of a message", "max_payload", "max_pay");
    private static final Option<Integer> MAX_LEAF_NODES = limit("leaf node connections", "max_leafnodes", "max_leafs");
    private static final RateKeys RATES = new RateKeys(LIMITS);

    private AccountKeys() {}

    private static Option<Integer> limit(String counted, String... names) {
        return LIMITS.number(AccountLimits.UNLIMITED, names).doc("maximum " + counted + "; -1 for no limit");
    }

    /** Reads {@code accounts}: a list of names or a map of blocks. */
    static Map<String, AccountOptions> readAll(ConfigEntry entry, LoginNames names) {
        Map<String, AccountOptions> accounts = new LinkedHashMap<>();
        List<ConfigValue> list = entry.value().arrayOrNull();
        if (list != null) {
            list.forEach(element -> entry.problems().guard(() -> addNamed(accounts, element)));
            return accounts;
        }
        entry.value().map().forEach((name, block) -> {
            if (!block.referenced()) {
                entry.problems().guard(() -> accounts.put(name, read(name, entry.at(block), names)));
            }
        });
        return accounts;
    }

    private static void addNamed(Map<String, AccountOptions> accounts, ConfigValue element) {
        String name = element.string();
        requireUsable(name, element);
        if (accounts.putIfAbsent(name, AccountOptions.of(name)) != null) {
            throw element.error("Duplicate Account Entry: " + name);
        }
    }

    private static void requireUsable(String name, ConfigValue value) {
        if (name.equals(BrokerOptions.GLOBAL_ACCOUNT)) {
            throw value.error(GoFormat.quote(name) + " is a Reserved Account");
        }
        if (name.isEmpty()) {
            throw value.error("account name is empty; give the account a name");
        }
    }

    private static AccountOptions read(String name, ConfigEntry block, LoginNames names) {
        block.map("Expected map entries for accounts");
        requireUsable(name, block.value());
        OptionValues fields = BLOCK.read(block);
        ConfigValue users = BLOCK.written(block, USERS);
        if (users != null) {
            names.addAccount(users, fields.get(USERS));
        }
        AccountLimits limits = new AccountLimits(
                fields.get(MAX_CONNECTIONS),
                fields.get(MAX_SUBSCRIPTIONS),
                fields.get(MAX_PAYLOAD),
                fields.get(MAX_LEAF_NODES),
                RATES.get(fields));
        return new AccountOptions(
                name,
                fields.get(USERS),
                limits,
                fields.get(MAPPINGS),
                fields.get(DEFAULT_PERMISSIONS),
                fields.get(JETSTREAM),
                fields.get(EXPORTS),
                fields.get(IMPORTS),
                fields.get(TRACING),
                fields.get(VERIFIED_SENDER));
    }

    private static List<String> filters(ConfigEntry entry) {
        List<String> filters = entry.strings();
        for (String filter : filters) {
            if (!Subjects.isValid(filter)) {
                throw entry.error(entry.key() + " has the invalid subject " + GoFormat.quote(filter)
                        + "; use a filter such as orders.>");
            }
        }
        return filters;
    }

    private static void nkey(ConfigEntry entry) {
        String key = entry.value().stringOrNull();
        NkeyText.refusePostQuantum(key, entry.value());
        if (key == null || !NkeyText.isPublic(key, NkeyText.ACCOUNT)) {
            throw entry.error(
                    "Not a valid public nkey for an account: " + GoFormat.quote(GoFormat.text(entry.value())));
        }
        entry.withoutEffect("a configured account is identified by its name");
    }
}
