package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.config.WebSocketOptions.LoginCookies;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the {@code websocket} block. */
final class WebSocketReader {
    private final Problems problems;
    private final TlsReader tls;

    WebSocketReader(Problems problems, TlsReader tls) {
        this.problems = problems;
        this.tls = tls;
    }

    /** Reads the options of the block. */
    WebSocketOptions read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected websocket to be a map, got " + block.typeName());
        }
        Draft draft = new Draft();
        fields.forEach((key, value) -> problems.guard(() -> field(draft, key, value)));
        try {
            return draft.options
                    .cookies(new LoginCookies(
                            draft.userCookie, draft.passwordCookie, draft.tokenCookie, draft.jwtCookie))
                    .authorization(draft.login.options())
                    .build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(Draft draft, String key, ConfigValue value) {
        WebSocketOptions.Builder options = draft.options;
        if (new ListenerKeys(host -> options.host(ListenerKeys.hostOrDefault(host)), options::port, options::advertise)
                .read(key, value)) {
            return;
        }
        switch (key.toLowerCase(Locale.ROOT)) {
            case "no_tls" -> options.noTls(value.bool());
            case "tls" -> options.tls(tls.read(value));
            case "same_origin" -> options.sameOrigin(value.bool());
            case "allowed_origins", "allowed_origin", "allow_origins", "allow_origin", "origins", "origin" ->
                options.allowedOrigins(ConfigScalars.strings("allowed origins", value, problems));
            case "compression", "compress" -> options.compression(value.bool());
            case "handshake_timeout" -> options.handshakeTimeout(handshakeTimeout(value));
            case "ping_interval" -> options.pingInterval(pingInterval(value));
            case "headers" -> options.headers(headers(value));
            default -> login(draft, key, value);
        }
    }

    /** Reads the authentication fields. */
    private void login(Draft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "user_cookie" -> draft.userCookie = emptyToNull(value.string());
            case "pass_cookie" -> draft.passwordCookie = emptyToNull(value.string());
            case "token_cookie" -> draft.tokenCookie = emptyToNull(value.string());
            case "jwt_cookie" -> draft.jwtCookie = emptyToNull(value.string());
            default -> draft.login.read(key, value);
        }
    }

    private static Duration handshakeTimeout(ConfigValue value) {
        if (value.data() instanceof Long || value.stringOrNull() != null) {
            return ConfigScalars.timeout("websocket", value);
        }
        throw value.error("error parsing handshake timeout: it cannot be " + value.typeName());
    }

    private @Nullable Duration pingInterval(ConfigValue value) {
        return zeroToNull(ConfigScalars.duration("ping_interval", value, problems));
    }

    private static Map<String, String> headers(ConfigValue value) {
        Map<String, ConfigValue> fields = value.mapOrNull();
        if (fields == null) {
            throw value.error("error parsing headers: it cannot be " + value.typeName());
        }
        Map<String, String> headers = new LinkedHashMap<>();
        fields.forEach((name, field) -> {
            String text = field.stringOrNull();
            if (text == null) {
                throw field.error("error parsing header key " + name + ": it cannot be " + field.typeName());
            }
            headers.put(name, text);
        });
        return headers;
    }

    private static @Nullable Duration zeroToNull(Duration duration) {
        return duration.isZero() ? null : duration;
    }

    /** Mutable state of the block being parsed. */
    private final class Draft {
        private final WebSocketOptions.Builder options = WebSocketOptions.builder();
        private final PortLoginReader login = new PortLoginReader("websocket", problems);
        private @Nullable String userCookie;
        private @Nullable String passwordCookie;
        private @Nullable String tokenCookie;
        private @Nullable String jwtCookie;
    }
}
