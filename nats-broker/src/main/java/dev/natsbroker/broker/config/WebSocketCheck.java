package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import org.jspecify.annotations.Nullable;

/** Validates the WebSocket options against each other and against the server's options. */
final class WebSocketCheck {
    private final BrokerOptions server;
    private final WebSocketOptions options;

    WebSocketCheck(BrokerOptions server) {
        this.server = server;
        this.options = server.webSocket();
    }

    /** Without a port, the other options are not validated. */
    void requireValid() {
        if (!options.enabled()) {
            return;
        }
        if (options.tls() == null && !options.noTls()) {
            throw new ConfigException("websocket requires TLS configuration");
        }
        options.allowedOrigins().forEach(WebSocketCheck::requireOrigin);
        OptionsCheck.requireNoAuthUser(server, options.authorization().noAuthUser());
        if (server.allUsers().findAny().isPresent()) {
            requireAbsent("username", options.authorization().user());
            requireAbsent("token", options.authorization().token());
        }
        requireOperator();
        String advertise = options.advertise();
        String problem = advertise == null ? null : OptionsCheck.problemOfAddress(advertise);
        if (problem != null) {
            throw new ConfigException("Unable to get websocket connect URLs: " + problem);
        }
    }

    /** JWTs require operator mode, and operator mode excludes all other credentials. */
    private void requireOperator() {
        boolean operator = server.authorization().operator().isEnabled();
        String cookie = options.cookies().jwt();
        if (cookie != null && !operator) {
            throw new ConfigException(
                    "trusted operators or trusted keys configuration is required for JWT authentication"
                            + " via cookie \"" + cookie + "\"");
        }
        if (operator
                && (options.authorization().user() != null
                        || options.authorization().token() != null)) {
            throw new ConfigException("operators do not allow websocket authorization to be configured directly");
        }
    }

    private static void requireOrigin(String origin) {
        String scheme;
        try {
            scheme = WebOrigin.parse(origin).scheme();
        } catch (IllegalArgumentException e) {
            throw new ConfigException("unable to parse allowed origin: parse \"" + origin + "\": " + e.getMessage());
        }
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new ConfigException(
                    "unable to parse allowed origin \"" + origin + "\": its scheme has to be http or https");
        }
    }

    private static void requireAbsent(String what, @Nullable String value) {
        if (value != null) {
            throw new ConfigException(
                    "websocket authentication " + what + " not compatible with presence of users/nkeys");
        }
    }
}
