package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebOrigin;
import dev.natsbroker.broker.config.WebSocketOptions;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates WebSocket upgrade requests. Immutable.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc6455#section-4.2.1">RFC 6455, 4.2.1</a>
 */
final class RequestCheck {
    /** Sixteen bytes in Base64, with padding. */
    private static final int KEY_LENGTH = 24;

    private static final int KEY_BYTES = 16;

    private final boolean sameOrigin;
    private final List<WebOrigin> allowedOrigins;

    RequestCheck(WebSocketOptions options) {
        this.sameOrigin = options.sameOrigin();
        this.allowedOrigins =
                options.allowedOrigins().stream().map(WebOrigin::parse).toList();
    }

    /**
     * Why a request is rejected.
     *
     * @param status for the client
     * @param reason for the log
     */
    record Rejection(HttpResponseStatus status, String reason) {}

    /** Returns why the request is rejected; null if it is valid. */
    @Nullable
    Rejection rejectionOf(FullHttpRequest request, boolean encrypted, boolean takesLeafNodes, boolean takesMqtt) {
        if (request.decoderResult().isFailure()) {
            return unreadable(request.decoderResult().cause());
        }
        if (!request.method().equals(HttpMethod.GET)) {
            return new Rejection(HttpResponseStatus.METHOD_NOT_ALLOWED, "request method must be GET");
        }
        HttpHeaders headers = request.headers();
        String problem = problemOf(headers);
        if (problem != null) {
            return new Rejection(HttpResponseStatus.BAD_REQUEST, problem);
        }
        UpgradeTarget target = UpgradeTarget.of(request.uri());
        if (target == UpgradeTarget.MQTT && !takesMqtt) {
            return new Rejection(HttpResponseStatus.NOT_FOUND, "mqtt websocket endpoint not enabled");
        }
        if (target == UpgradeTarget.LEAF_NODE && !takesLeafNodes) {
            return new Rejection(HttpResponseStatus.NOT_FOUND, "not configured to accept leaf node connections");
        }
        String foreign = problemOfOrigin(headers, encrypted);
        return foreign == null ? null : new Rejection(HttpResponseStatus.FORBIDDEN, "origin not allowed: " + foreign);
    }

    private static Rejection unreadable(Throwable cause) {
        if (cause instanceof TooLongHttpHeaderException) {
            return new Rejection(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "the headers are too long");
        }
        return cause instanceof TooLongHttpLineException
                ? new Rejection(HttpResponseStatus.REQUEST_URI_TOO_LONG, "the request line is too long")
                : new Rejection(HttpResponseStatus.BAD_REQUEST, "not an HTTP request");
    }

    private static @Nullable String problemOf(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.HOST)) {
            return "'Host' missing in request";
        }
        if (headers.getAll(HttpHeaderNames.HOST).size() > 1) {
            return "too many Host headers";
        }
        if (!headers.containsValue(HttpHeaderNames.UPGRADE, "websocket", true)) {
            return "invalid value for header 'Upgrade'";
        }
        if (!headers.containsValue(HttpHeaderNames.CONNECTION, "Upgrade", true)) {
            return "invalid value for header 'Connection'";
        }
        String key = headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY);
        if (key == null) {
            return "key missing";
        }
        if (!headers.containsValue(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13", true)) {
            return "invalid version";
        }
        return isKey(key) ? null : "invalid websocket key";
    }

    private static boolean isKey(String text) {
        try {
            return text.length() == KEY_LENGTH && Base64.getDecoder().decode(text).length == KEY_BYTES;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Only browsers send an origin, and it is only meaningful for them. */
    private @Nullable String problemOfOrigin(HttpHeaders headers, boolean encrypted) {
        String text = headers.get(HttpHeaderNames.ORIGIN, "");
        if (text.isEmpty()) {
            text = headers.get(HttpHeaderNames.SEC_WEBSOCKET_ORIGIN, "");
        }
        if (text.isEmpty() || !sameOrigin && allowedOrigins.isEmpty()) {
            return null;
        }
        try {
            WebOrigin origin = WebOrigin.parse(text);
            WebOrigin here = WebOrigin.of(encrypted ? "https" : "http", headers.get(HttpHeaderNames.HOST, ""));
            if (sameOrigin && !origin.equals(here)) {
                return "not same origin";
            }
            return allowedOrigins.isEmpty() || allowedOrigins.contains(origin) ? null : "not in the allowed list";
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
