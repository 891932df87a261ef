package dev.natsbroker.broker.config;

import dev.natsbroker.broker.text.UrlAuthority;
import java.net.URI;
import java.net.URISyntaxException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The address of another server, as {@code scheme://user:password@host:port/path}.
 *
 * @param scheme how to connect, such as {@code nats}, {@code tls} or {@code ws}
 * @param host a host name or IP address
 * @param port the port; 0 if the URL has none
 * @param login the credentials; null if the URL has none
 * @param path the path of a WebSocket port; otherwise empty
 */
public record ServerUrl(
        String scheme, String host, int port, @Nullable ServerLogin login, String path) {
    private static final String DEFAULT_SCHEME = "nats";

    /**
     * Parses a URL; {@code host:port} is also accepted. The host may have underscores, and labels that begin with a digit.
     *
     * @throws IllegalArgumentException if the string is not a valid URL
     */
    public static ServerUrl parse(String text) {
        URI uri;
        try {
            uri = new URI(text.contains("://") ? text : DEFAULT_SCHEME + "://" + text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("is not a server URL: use nats://host:port", e);
        }
        UrlAuthority authority = UrlAuthority.of(uri);
        if (authority == null) {
            throw new IllegalArgumentException("has a missing or invalid host: use nats://host:port");
        }
        return new ServerUrl(
                uri.getScheme(),
                authority.host(),
                Math.max(0, authority.port()),
                login(authority.userInfo()),
                uri.getPath());
    }

    private static @Nullable ServerLogin login(@Nullable String text) {
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        return colon < 0
                ? new ServerLogin(text, null)
                : new ServerLogin(text.substring(0, colon), text.substring(colon + 1));
    }

    /** Whether this is a WebSocket URL. */
    public boolean isWebSocket() {
        return "ws".equalsIgnoreCase(scheme) || "wss".equalsIgnoreCase(scheme);
    }

    /** Returns a copy with the given port. */
    public ServerUrl withPort(int other) {
        return new ServerUrl(scheme, host, other, login, path);
    }

    /**
     * Returns this URL of a leaf node remote, with the default port of its scheme if it has none.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ServerUrl withLeafNodePort() {
        int ofWebSocket = scheme.equalsIgnoreCase("ws") ? 80 : 443;
        return port != 0 ? this : withPort(isWebSocket() ? ofWebSocket : LeafNodeOptions.DEFAULT_PORT);
    }

    /** Returns a copy with the given credentials. */
    public ServerUrl withLogin(@Nullable ServerLogin other) {
        return new ServerUrl(scheme, host, port, other, path);
    }

    /** Whether both URLs have the same host and port. */
    public boolean isAt(ServerUrl other) {
        return host.equals(other.host) && port == other.port;
    }

    /** The URL without user and password. */
    @Override
    public String toString() {
        return scheme + "://" + UrlAuthority.join(host, port) + path;
    }
}
