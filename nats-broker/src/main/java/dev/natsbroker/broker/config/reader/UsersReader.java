package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.Problems;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads lists of users. */
final class UsersReader {
    private final Problems problems;
    private final PermissionsReader permissions;

    UsersReader(Problems problems, PermissionsReader permissions) {
        this.problems = problems;
        this.permissions = permissions;
    }

    List<UserOptions> read(ConfigValue block) {
        List<ConfigValue> entries = block.arrayOrNull();
        if (entries == null) {
            throw block.error("Expected users field to be an array, got " + GoFormat.text(block));
        }
        List<UserOptions> users = new ArrayList<>();
        for (ConfigValue entry : entries) {
            Map<String, ConfigValue> fields = entry.mapOrNull();
            if (fields == null) {
                problems.error(entry, "Expected user entry to be a map, got " + shown(entry));
            } else {
                users.add(user(entry, fields));
            }
        }
        return users;
    }

    private UserOptions user(ConfigValue entry, Map<String, ConfigValue> fields) {
        Draft draft = new Draft();
        ConfigValue last = entry;
        for (Map.Entry<String, ConfigValue> field : fields.entrySet()) {
            last = field.getValue();
            read(draft, field.getKey(), last);
        }
        if (draft.nkey.isEmpty() && draft.user.isEmpty()) {
            throw last.error("User entry requires a user");
        }
        if (draft.nkey.isEmpty()) {
            return new UserOptions(
                    draft.user, draft.password, null, draft.permissions, draft.types, draft.proxyRequired, draft.rate);
        }
        if (!NkeyText.isPublic(draft.nkey, NkeyText.USER)) {
            throw last.error("Not a valid public nkey for a user");
        }
        if (!draft.user.isEmpty() || draft.password != null) {
            throw last.error("Nkey users do not take usernames or passwords");
        }
        return new UserOptions(null, null, draft.nkey, draft.permissions, draft.types, draft.proxyRequired, draft.rate);
    }

    private void read(Draft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "nkey" -> draft.nkey = value.string();
            case "user", "username" -> draft.user = problems.login(key, value);
            case "pass", "password" -> draft.password = emptyToNull(problems.login(key, value));
            case "permission", "permissions", "authorization" ->
                problems.guard(() -> draft.permissions = permissions.read(value));
            case "allowed_connection_types", "connection_types", "clients" ->
                problems.guard(() -> draft.types = connectionTypes(value));
            case "limits" -> draft.rate = RateLimitReader.ofUser(value, problems);
            case "proxy_required" -> draft.proxyRequired = value.bool();
            default -> problems.unknownField(key, value);
        }
    }

    private Set<ConnectionType> connectionTypes(ConfigValue value) {
        Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        List<String> unknown = new ArrayList<>();
        for (String text : ConfigScalars.strings("allowed connection types", value, problems)) {
            String name = text.toUpperCase(Locale.ROOT);
            Arrays.stream(ConnectionType.values())
                    .filter(type -> type.name().equals(name))
                    .findFirst()
                    .ifPresentOrElse(types::add, () -> unknown.add("\"" + name + "\""));
        }
        if (!unknown.isEmpty()) {
            problems.error(value, "invalid connection types [" + String.join(" ", unknown) + "]");
        }
        return types;
    }

    /** Mutable state of the user being parsed. */
    private static final class Draft {
        private String nkey = "";
        private String user = "";
        private @Nullable String password;
        private @Nullable PermissionOptions permissions;
        private Set<ConnectionType> types = Set.of();
        private boolean proxyRequired;
        private PublishRate rate = PublishRate.NONE;
    }

    /** A string entry may contain "user:password". */
    private static String shown(ConfigValue entry) {
        return entry.stringOrNull() == null ? GoFormat.text(entry) : entry.typeName();
    }
}
