package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import java.util.Locale;
import java.util.Set;

/** Determines from the keys of an {@code authorization} block whether its listener requires authentication. */
public final class LoginBlock {

    private static final Set<String> OF_CREDENTIALS =
            Set.of("user", "username", "pass", "password", "token", "nkey", "users");

    private LoginBlock() {}

    /**
     * Whether the block is empty or has a credentials key, whatever its value. Removing the last user or leaving a variable unset must not
     * disable authentication. A block with only a timeout, for example, does not require authentication.
     */
    public static boolean requiresLogin(ConfigValue block) {
        Set<String> keys = block.map().keySet();
        return keys.isEmpty() || keys.stream().anyMatch(key -> OF_CREDENTIALS.contains(key.toLowerCase(Locale.ROOT)));
    }
}
