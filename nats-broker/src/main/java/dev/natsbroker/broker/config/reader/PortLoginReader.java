package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.Locale;

/** Reads the keys by which one {@code websocket} or {@code mqtt} block overrides the server's authorization. Not thread-safe. */
final class PortLoginReader {
    private final String block;
    private final Problems problems;
    private AuthorizationOptions.Builder options = AuthorizationOptions.builder();

    PortLoginReader(String block, Problems problems) {
        this.block = block;
        this.problems = problems;
    }

    /** Reads a key that the block's own reader does not know. */
    void read(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "authorization", "authentication" -> {
                value.map().forEach((name, field) -> problems.guard(() -> authorization(name, field)));
                options = LoginKeys.close(value, options).toBuilder();
            }
            case "no_auth_user" -> options.noAuthUser(emptyToNull(value.string()));
            default -> problems.unknownField(key, value);
        }
    }

    private void authorization(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "user", "username" -> options.user(emptyToNull(problems.login(key, value)));
            case "pass", "password" -> options.password(emptyToNull(problems.login(key, value)));
            case "token" -> options.token(emptyToNull(problems.login(key, value)));
            case "timeout" -> {
                Duration timeout = ConfigScalars.timeout(block, value);
                options.timeout(timeout.isZero() ? null : timeout);
            }
            default -> problems.unknownField(key, value);
        }
    }

    AuthorizationOptions options() {
        return options.build();
    }
}
