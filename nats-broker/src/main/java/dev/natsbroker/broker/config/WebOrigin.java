package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.value.HostAndPortText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import org.apiguardian.api.API;

/**
 * The origin of a web page, or of a server that it may connect to: scheme, host and port in lower case.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc6454">RFC 6454</a>
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record WebOrigin(String scheme, String host, int port) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /**
     * Parses {@code scheme://host[:port]}, ignoring anything that follows.
     *
     * @throws IllegalArgumentException if the string has another form
     */
    public static WebOrigin parse(String text) {
        try {
            URI uri = new URI(text);
            if (uri.getScheme() == null || uri.getRawAuthority() == null) {
                throw new IllegalArgumentException("invalid URI for request; use scheme://host or scheme://host:port");
            }
            return of(uri.getScheme(), uri.getRawAuthority());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(e.getReason(), e);
        }
    }

    /**
     * The origin {@code scheme://address}, where the address may lack the port.
     *
     * @throws IllegalArgumentException if the address is invalid
     */
    public static WebOrigin of(String scheme, String address) {
        String lowerScheme = scheme.toLowerCase(Locale.ROOT);
        HostAndPortText parts = HostAndPortText.split(address);
        if (parts == null) {
            parts = HostAndPortText.split(address + ":" + (lowerScheme.equals("https") ? HTTPS_PORT : HTTP_PORT));
        }
        if (parts == null || parts.host().isEmpty()) {
            throw new IllegalArgumentException("the host or the port is missing or invalid");
        }
        try {
            return new WebOrigin(lowerScheme, parts.host().toLowerCase(Locale.ROOT), Integer.parseInt(parts.port()));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the port is not a number", e);
        }
    }

    /** Whether this is the same host and port, whatever the scheme. */
    public boolean hasAddressOf(WebOrigin other) {
        return host.equals(other.host) && port == other.port;
    }
}
