package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebSocketOptions.LoginCookies;
import dev.natsbroker.broker.connection.WebRequest;
import dev.natsbroker.broker.link.TlsInfo;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.util.NetUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Extracts the request headers that the connection needs later. */
final class RequestDetails {
    private RequestDetails() {}

    static WebRequest of(HttpHeaders headers, LoginCookies names, @Nullable TlsInfo tls, boolean console) {
        // Proxies that accept HTTP/2 forward each cookie in a separate header.
        List<Cookie> cookies = headers.getAll(HttpHeaderNames.COOKIE).stream()
                .flatMap(header -> ServerCookieDecoder.LAX.decodeAll(header).stream())
                .toList();
        return new WebRequest(
                value(cookies, names.user()),
                value(cookies, names.password()),
                value(cookies, names.token()),
                value(cookies, names.jwt()),
                address(headers.get("X-Forwarded-For")),
                tls,
                console);
    }

    /** If several cookies have the same name, the last one wins, as in nats-server. */
    private static @Nullable String value(List<Cookie> cookies, @Nullable String name) {
        return cookies.stream()
                .filter(cookie -> cookie.name().equals(name))
                .map(Cookie::value)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Returns the string if it is a single IP address. */
    private static @Nullable String address(@Nullable String text) {
        return text != null && (NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text)) ? text : null;
    }
}
