package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.ConnectOptions;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP upgrade request of a WebSocket client.
 *
 * @param user the user name in its cookies, for a CONNECT without one
 * @param password the password in its cookies
 * @param token the token in its cookies
 * @param jwt the user JWT in its cookies
 * @param forwardedFor the client address that a proxy reports; for the log only, since it can be spoofed
 * @param tls the negotiated TLS parameters, or null without TLS
 * @param console whether the request came to the port of the console
 */
public record WebRequest(
        @Nullable String user,
        @Nullable String password,
        @Nullable String token,
        @Nullable String jwt,
        @Nullable String forwardedFor,
        @Nullable TlsInfo tls,
        boolean console) {

    /** Returns the CONNECT options, with missing credentials taken from the cookies. */
    ConnectOptions complete(ConnectOptions options) {
        return options.withLogin(
                orElse(options.user(), user),
                orElse(options.pass(), password),
                orElse(options.authToken(), token),
                orElse(options.jwt(), jwt));
    }

    private static @Nullable String orElse(@Nullable String said, @Nullable String cookie) {
        return said == null || said.isEmpty() ? cookie : said;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "WebRequest[user=" + user + ", forwardedFor=" + forwardedFor + "]";
    }
}
