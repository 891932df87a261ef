package dev.natsbroker.spring.client.dial;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the URLs that the Go client accepts and jnats does not. jnats parses with {@link URI}, for which {@code nats_1} and {@code hub.1ns}
 * are no hosts. Such a name is escaped in the options, and {@link DialingPool} restores it.
 */
public final class ServerUrls {
    private static final Pattern URL = Pattern.compile(
            "(?<scheme>[a-zA-Z]+://)?(?<login>[^/?#@]*@)?(?<host>\\[[^\\]]+]|[\\w.-]+)(?::(?<port>\\d*))?(?<path>[/?].*)?");
    private static final Pattern NAME = Pattern.compile("(?=.*[a-zA-Z_])[\\w-]+(\\.[\\w-]+)*+\\.?");

    /** The domain {@code invalid} is reserved, so an escaped name never reaches another host. */
    private static final String SUFFIX = "z.escaped.invalid";

    private static final Pattern ESCAPED = Pattern.compile("[a-z0-9.-]+" + Pattern.quote(SUFFIX));

    private ServerUrls() {}

    /** The URL as jnats must get it. One that jnats reads correctly, or that is invalid, is returned as it is. */
    public static String forClient(String url) {
        Matcher parts = URL.matcher(url.trim());
        if (!parts.matches()) {
            return url;
        }
        String scheme = part(parts, "scheme").toLowerCase(Locale.ROOT);
        String host = parts.group("host");
        String port = part(parts, "port");
        String path = part(parts, "path");
        boolean needsEscape = NAME.matcher(host).matches() && !isHostOfUri(host);
        // jnats appends 4222 to the end of any URL without a port.
        boolean needsPort = port.isEmpty() && (!path.isEmpty() || parts.group("port") != null);
        if (!needsEscape && !needsPort) {
            return url;
        }
        return scheme + part(parts, "login") + (needsEscape ? escape(host) : host) + ":"
                + (port.isEmpty() ? defaultPort(scheme, path) : port) + path;
    }

    /** Whether jnats cannot read the host of this URL. */
    public static boolean needsEscape(String url) {
        return forClient(url).contains(SUFFIX);
    }

    /** The text with the original names in place of escaped ones. */
    public static String readable(String text) {
        return text.contains(SUFFIX) ? ESCAPED.matcher(text).replaceAll(found -> unescape(found.group())) : text;
    }

    private static String part(Matcher parts, String name) {
        return Objects.requireNonNullElse(parts.group(name), "");
    }

    private static String defaultPort(String scheme, String path) {
        if (path.isEmpty()) {
            return "4222"; // as in jnats, also for a WebSocket: applications rely on it
        }
        return switch (scheme) {
            case "ws://" -> "80";
            case "wss://" -> "443";
            default -> "4222";
        };
    }

    private static boolean isHostOfUri(String host) {
        try {
            return new URI("//" + host).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String escape(String host) {
        return host.toLowerCase(Locale.ROOT).replace("z", "z0").replace("_", "z1") + SUFFIX;
    }

    private static String unescape(String host) {
        return host.substring(0, host.length() - SUFFIX.length())
                .replace("z1", "_")
                .replace("z0", "z");
    }
}
