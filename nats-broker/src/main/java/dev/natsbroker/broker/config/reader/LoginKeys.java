package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import java.util.Locale;
import java.util.Set;

/** Tells from the keys of an {@code authorization} block whether it closes its port. */
final class LoginKeys {
    private static final Set<String> OF_CREDENTIALS =
            Set.of("user", "username", "pass", "password", "token", "nkey", "users");

    private LoginKeys() {}

    /** The options that were read from {@code block}; {@code required} if it asks for a login and names nobody. */
    static AuthorizationOptions close(ConfigValue block, AuthorizationOptions.Builder read) {
        AuthorizationOptions options = read.build();
        boolean namesNobody = options.user() == null
                && options.token() == null
                && options.users().isEmpty();
        return read.required(namesNobody && requireLogin(block)).build();
    }

    /**
     * Whether the block is empty or has a key for credentials, whatever its value: the last user was removed, or a variable is not set, and
     * neither may open the port. A block that only has a timeout, say, leaves it open.
     */
    static boolean requireLogin(ConfigValue block) {
        Set<String> keys = block.map().keySet();
        return keys.isEmpty() || keys.stream().anyMatch(key -> OF_CREDENTIALS.contains(key.toLowerCase(Locale.ROOT)));
    }
}
