package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy through which a leaf node connects to its remote.
 *
 * @param host the proxy's host name or address
 * @param port its port
 * @param login the credentials for Basic authentication; null for none
 * @param timeout the timeout for connecting to the proxy, and again for its response; null for the remote's dial timeout
 */
public record HttpProxyOptions(
        String host,
        int port,
        @Nullable ServerLogin login,
        @Nullable Duration timeout) {
    private static final int DEFAULT_PORT = 80;
    private static final int PORT_MAX = 65_535;

    /** Validates the ranges. */
    public HttpProxyOptions {
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("proxy port " + port + " is out of range: use 1 to " + PORT_MAX);
        }
        if (timeout != null && timeout.isNegative()) {
            throw new IllegalArgumentException("proxy timeout must be >= 0");
        }
        timeout = Duration.ZERO.equals(timeout) ? null : timeout;
    }

    /**
     * Returns the options for {@code http://host:port}. Credentials in the URL apply if no others are given.
     *
     * @throws IllegalArgumentException if the URL is invalid, or only one of user name and password is given
     */
    public static HttpProxyOptions of(
            String url, @Nullable String username, @Nullable String password, @Nullable Duration timeout) {
        if ((username == null) != (password == null)) {
            throw new IllegalArgumentException("proxy username and password must both be specified or both be empty");
        }
        ServerUrl parsed = parse(url);
        return new HttpProxyOptions(
                parsed.host(),
                parsed.port() == 0 ? DEFAULT_PORT : parsed.port(),
                username == null ? parsed.login() : new ServerLogin(username, password),
                timeout);
    }

    /** The errors omit the URL and their cause, which may contain a password. */
    private static ServerUrl parse(String url) {
        if (!url.toLowerCase(Locale.ROOT).startsWith("http://")) {
            throw new IllegalArgumentException(
                    "proxy URL must begin with http://: the proxy is spoken to in plain text; use the remote's tls block to encrypt the tunnel");
        }
        try {
            return ServerUrl.parse(url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("proxy URL must specify a host: use http://host:port");
        }
    }
}
