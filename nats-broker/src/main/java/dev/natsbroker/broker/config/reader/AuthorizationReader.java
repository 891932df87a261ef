package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the top-level {@code authorization} block. */
final class AuthorizationReader {
    private static final Duration HIGH_TIMEOUT = Duration.ofSeconds(60);

    private final Problems problems;
    private final PermissionsReader permissions;
    private final UsersReader users;
    private final LoginNames names;

    AuthorizationReader(Problems problems, PermissionsReader permissions, UsersReader users, LoginNames names) {
        this.problems = problems;
        this.permissions = permissions;
        this.users = users;
        this.names = names;
    }

    /** Reads the options of the block, excluding those that are configured elsewhere. */
    AuthorizationOptions read(ConfigValue block) {
        Draft draft = new Draft();
        block.map().forEach((key, value) -> field(draft, key, value));
        AuthorizationOptions authorization = LoginKeys.close(block, draft.options);
        names.addAuthorization(block, authorization, draft.usersGiven);
        return authorization;
    }

    private void field(Draft draft, String key, ConfigValue value) {
        AuthorizationOptions.Builder options = draft.options;
        switch (key.toLowerCase(Locale.ROOT)) {
            case "user", "username" -> options.user(emptyToNull(problems.login(key, value)));
            case "pass", "password" -> options.password(emptyToNull(problems.login(key, value)));
            case "token" -> options.token(emptyToNull(problems.login(key, value)));
            case "timeout" -> options.timeout(timeout(key, value));
            case "users" -> {
                draft.usersGiven = true;
                problems.guard(() -> options.users(users.read(value)));
            }
            case "default_permission", "default_permissions", "permissions" ->
                problems.guard(() -> options.defaultPermissions(permissions.read(value)));
            case "auth_callout", "auth_hook" -> problems.guard(() -> options.callout(CalloutReader.read(value)));
            case "proxy_required" -> options.proxyRequired(value.bool());
            default -> problems.unknownField(key, value);
        }
    }

    private @Nullable Duration timeout(String key, ConfigValue value) {
        Duration timeout = ConfigScalars.timeout("authorization", value);
        if (timeout.compareTo(HIGH_TIMEOUT) > 0) {
            String seconds = String.format(Locale.ROOT, "%f", timeout.toNanos() / 1e9);
            problems.invalidUse(
                    key,
                    value,
                    "timeout of " + GoFormat.text(value) + " (" + seconds
                            + " seconds) is high, consider keeping it under"
                            + " 60 seconds. possibly caused by unquoted duration; use '1m' instead of 1m, for example");
        }
        return timeout.isZero() ? null : timeout;
    }

    /** Mutable state of the block being parsed. */
    private static final class Draft {
        private final AuthorizationOptions.Builder options = AuthorizationOptions.builder();
        private boolean usersGiven;
    }
}
