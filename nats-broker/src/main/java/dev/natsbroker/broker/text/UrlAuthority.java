package dev.natsbroker.broker.text;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The {@code user@host:port} of a URL. {@link URI#getHost} is null for names that resolve and that nats-server accepts: those with an underscore,
 * such as {@code nats_1}, and those whose last label begins with a digit, such as {@code hub.1ns}. So every URL's host is read here.
 *
 * @param userInfo decoded; null if the URL has none
 * @param host a name or an address, without brackets
 * @param port -1 if the URL has none
 */
public record UrlAuthority(@Nullable String userInfo, String host, int port) {
    /** Digits and dots alone are a mistyped address, which the JDK would complete to another one. */
    private static final Pattern NAME_AND_PORT =
            Pattern.compile("(?=[\\d.-]*[A-Za-z_])(?!.*\\.\\.)(\\w[\\w.-]*)(?::(\\d{1,9})?)?");

    /** Null if the URL has no valid host, or an invalid port. */
    public static @Nullable UrlAuthority of(URI url) {
        String host = url.getHost();
        if (host != null) {
            return new UrlAuthority(
                    url.getUserInfo(),
                    host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                    url.getPort());
        }
        String raw = url.getRawAuthority();
        if (raw == null) {
            return null;
        }
        Matcher address = NAME_AND_PORT.matcher(raw.substring(raw.lastIndexOf('@') + 1));
        if (!address.matches()) {
            return null;
        }
        String decoded = url.getAuthority();
        int at = decoded.lastIndexOf('@');
        return new UrlAuthority(
                at < 0 ? null : decoded.substring(0, at),
                address.group(1),
                address.group(2) == null ? -1 : Integer.parseInt(address.group(2)));
    }

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String join(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /** Completes {@code host[:port]}. As in nats-server, the ports 0 and -1 also stand for the default, and blanks are dropped. */
    public static String withDefaultPort(String address, int port) {
        int colon = address.lastIndexOf(':');
        if (colon <= address.lastIndexOf(']')) {
            return address.strip() + ":" + port;
        }
        String written = address.substring(colon + 1).strip();
        boolean isDefault = written.equals("0") || written.equals("-1");
        return address.substring(0, colon).strip() + ":" + (isDefault ? String.valueOf(port) : written);
    }

    /** The host as it stands in a URL: an IPv6 address in brackets. */
    private static String bracketed(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** {@code host[:port]}, without the user, which may be a secret. */
    @Override
    public String toString() {
        return port < 0 ? bracketed(host) : join(host, port);
    }
}
