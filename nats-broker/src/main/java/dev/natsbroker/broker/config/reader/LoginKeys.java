package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import java.util.Locale;
import java.util.Set;

/** Determines from the keys of an {@code authorization} block whether its listener requires authentication. */
final class LoginKeys {
    private static final Set<String> OF_CREDENTIALS =
            Set.of("user", "username", "pass", "password", "token", "nkey", "users");

    private LoginKeys() {}

    /** Returns the options read from {@code block}, with {@code required} set if the block requires authentication but defines no credentials. */
    static AuthorizationOptions close(ConfigValue block, AuthorizationOptions.Builder read) {
        AuthorizationOptions options = read.build();
        boolean namesNobody = options.user() == null
                && options.token() == null
                && options.users().isEmpty();
        return read.required(namesNobody && requireLogin(block)).build();
    }

    /**
     * Whether the block is empty or has a credentials key, whatever its value. Removing the last user or leaving a variable unset must not
     * disable authentication. A block with only a timeout, for example, does not require authentication.
     */
    static boolean requireLogin(ConfigValue block) {
        Set<String> keys = block.map().keySet();
        return keys.isEmpty() || keys.stream().anyMatch(key -> OF_CREDENTIALS.contains(key.toLowerCase(Locale.ROOT)));
    }
}
