package dev.natsbroker.broker.console;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.WebOrigin;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps foreign pages from opening the console's WebSocket. Immutable.
 *
 * <p>A page is the console's own if its origin is the request's {@code Host}. That also holds for a foreign page whose owner has pointed its
 * name at this server (DNS rebinding). Such a page knows no secret, so an unknown name is accepted only if each login takes one.
 */
final class OriginGuard {
    private static final String FOREIGN =
            "Only the console's own page may connect. If a proxy changes the Host header, add the console's URL to allowed_origins in the console block.";
    private static final String UNKNOWN_NAME =
            "This server may admit clients without a secret, so its console accepts only host names that it knows."
                    + " Use its IP address or localhost, or add the console's URL to allowed_origins in the console block.";

    private final List<WebOrigin> allowed;
    private final String listenHost;
    private final BooleanSupplier requiresSecret;

    OriginGuard(BrokerOptions options, BooleanSupplier requiresSecret) {
        this.allowed = options.console().allowedOrigins().stream()
                .map(WebOrigin::parse)
                .toList();
        this.listenHost = options.consoleHost();
        this.requiresSecret = requiresSecret;
    }

    /** Why the page could not connect under this name; null if it may. Browsers do not show why an upgrade has failed. */
    @Nullable
    String problemOfPage(HttpHeaders headers) {
        return allowed.isEmpty() ? problemOfHost(headers) : null;
    }

    /** Why the upgrade is rejected; null if it is accepted. */
    @Nullable
    String problemOfUpgrade(HttpHeaders headers, boolean encrypted) {
        String text = headers.get(HttpHeaderNames.ORIGIN);
        if (text == null) { // not a browser
            return problemOfHost(headers);
        }
        try {
            WebOrigin origin = WebOrigin.parse(text);
            if (allowed.contains(origin)) {
                return null;
            }
            // A proxy may have terminated TLS, with or without saying so.
            boolean secure = encrypted
                    || origin.scheme().equals("https")
                    || headers.containsValue("X-Forwarded-Proto", "https", true);
            return origin.equals(targetOf(headers, secure)) ? problemOfHost(headers) : FOREIGN;
        } catch (IllegalArgumentException e) {
            return FOREIGN;
        }
    }

    private @Nullable String problemOfHost(HttpHeaders headers) {
        try {
            return requiresSecret.getAsBoolean()
                            || isKnown(targetOf(headers, false).host())
                    ? null
                    : UNKNOWN_NAME;
        } catch (IllegalArgumentException e) {
            return UNKNOWN_NAME;
        }
    }

    private boolean isKnown(String host) {
        return NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host)
                || host.equals("localhost")
                || host.equalsIgnoreCase(listenHost);
    }

    private static WebOrigin targetOf(HttpHeaders headers, boolean secure) {
        return WebOrigin.of(secure ? "https" : "http", headers.get(HttpHeaderNames.HOST, ""));
    }
}
