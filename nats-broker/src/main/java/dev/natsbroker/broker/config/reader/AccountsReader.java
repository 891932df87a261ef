package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.subject.Subjects;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads {@code accounts}: a list of names or a map of blocks. */
final class AccountsReader {
    private final Problems problems;
    private final PermissionsReader permissions;
    private final UsersReader users;
    private final MappingsReader mappings;
    private final LoginNames names;
    private final JetStreamAccountReader jetStream;
    private final SharingReader sharing;

    AccountsReader(
            Problems problems,
            PermissionsReader permissions,
            UsersReader users,
            MappingsReader mappings,
            LoginNames names) {
        this.problems = problems;
        this.permissions = permissions;
        this.users = users;
        this.mappings = mappings;
        this.names = names;
        this.jetStream = new JetStreamAccountReader(problems);
        this.sharing = new SharingReader(problems);
    }

    Map<String, AccountOptions> read(ConfigValue block) {
        Map<String, AccountOptions> accounts = new LinkedHashMap<>();
        List<ConfigValue> list = block.arrayOrNull();
        if (list != null) {
            list.forEach(element -> problems.guard(() -> addNamed(accounts, element)));
            return accounts;
        }
        block.map().forEach((name, value) -> {
            if (!value.referenced()) {
                problems.guard(() -> accounts.put(name, account(name, value)));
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

    private AccountOptions account(String name, ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected map entries for accounts");
        }
        requireUsable(name, block);
        Draft draft = new Draft();
        fields.forEach((key, value) -> problems.guard(() -> field(draft, key, value)));
        ConfigValue usersValue = draft.usersValue;
        if (usersValue != null) {
            names.addAccount(usersValue, draft.users);
        }
        return new AccountOptions(
                name,
                draft.users,
                draft.limits,
                draft.mappings,
                draft.defaultPermissions,
                draft.jetStream,
                draft.exports,
                draft.imports,
                draft.tracing,
                draft.verifiedSender);
    }

    private void field(Draft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "users" -> {
                draft.usersValue = value;
                draft.users = users.read(value);
            }
            case "default_permissions" -> draft.defaultPermissions = permissions.read(value);
            case "mappings", "maps" -> draft.mappings = mappings.read(value);
            case "limits" -> draft.limits = limits(value);
            case "verified_sender" -> draft.verifiedSender = filters(key, value);
            case "nkey" -> {
                requireAccountKey(value);
                problems.withoutEffect(key, value, "a configured account is identified by its name");
            }
            case "exports" -> draft.exports = sharing.exports(value);
            case "imports" -> draft.imports = sharing.imports(value);
            case "jetstream" -> draft.jetStream = jetStream.read(value);
            case "msg_trace", "trace_dest" -> draft.tracing = TraceReader.read(key, value, problems);
            default -> problems.unknownField(key, value);
        }
    }

    private List<String> filters(String key, ConfigValue value) {
        List<String> filters = ConfigScalars.strings(key, value, problems);
        for (String filter : filters) {
            if (!Subjects.isValid(filter)) {
                throw value.error(
                        key + " has the invalid subject " + GoFormat.quote(filter) + "; use a filter such as orders.>");
            }
        }
        return filters;
    }

    private static void requireAccountKey(ConfigValue value) {
        String key = value.stringOrNull();
        if (key == null || !NkeyText.isPublic(key, NkeyText.ACCOUNT)) {
            throw value.error("Not a valid public nkey for an account: " + GoFormat.quote(GoFormat.text(value)));
        }
    }

    private AccountLimits limits(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected account limits to be a map, got " + GoFormat.text(block));
        }
        RateLimitReader rates = new RateLimitReader();
        int[] limits = {
            AccountLimits.UNLIMITED, AccountLimits.UNLIMITED, AccountLimits.UNLIMITED, AccountLimits.UNLIMITED
        };
        fields.forEach((key, value) -> {
            switch (key.toLowerCase(Locale.ROOT)) {
                case "max_connections", "max_conn" -> limits[0] = Keys.toInt(value.integer());
                case "max_subscriptions", "max_subs" -> limits[1] = Keys.toInt(value.integer());
                case "max_payload", "max_pay" -> limits[2] = Keys.toInt(value.integer());
                case "max_leafnodes", "max_leafs" -> limits[3] = Keys.toInt(value.integer());
                default -> {
                    if (!rates.read(key, value) && !value.referenced()) {
                        problems.error(value, "Unknown field " + GoFormat.quote(key) + " parsing account limits");
                    }
                }
            }
        });
        return new AccountLimits(limits[0], limits[1], limits[2], limits[3], rates.rate());
    }

    /** Mutable state of the account being parsed. */
    private static final class Draft {
        private @Nullable ConfigValue usersValue;
        private List<UserOptions> users = List.of();
        private List<MappingOptions> mappings = List.of();
        private AccountLimits limits = AccountLimits.NONE;
        private @Nullable PermissionOptions defaultPermissions;
        private @Nullable JetStreamAccountOptions jetStream;
        private @Nullable TraceOptions tracing;
        private List<String> verifiedSender = List.of();
        private List<ExportOptions> exports = List.of();
        private List<ImportOptions> imports = List.of();
    }
}
