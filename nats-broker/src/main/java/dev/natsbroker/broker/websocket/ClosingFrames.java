package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.protocol.CloseReason;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import org.jspecify.annotations.Nullable;

/** Builds the close frames that report to WebSocket clients why their connection is closed: a status code and the reason shown in monitoring. */
final class ClosingFrames {
    private ClosingFrames() {}

    /** The close frame for a client that sent a malformed frame. */
    static CloseWebSocketFrame of(DecoderException problem) {
        if (problem instanceof CorruptedWebSocketFrameException corrupted) {
            return new CloseWebSocketFrame(corrupted.closeStatus(), String.valueOf(corrupted.getMessage()));
        }
        return problem instanceof TooLongFrameException
                ? new CloseWebSocketFrame(WebSocketCloseStatus.MESSAGE_TOO_BIG, String.valueOf(problem.getMessage()))
                : new CloseWebSocketFrame(
                        WebSocketCloseStatus.PROTOCOL_ERROR,
                        "compressed message is corrupt or larger than max_payload");
    }

    /** The close frame for a close reason; null if the connection is closed without one. */
    static @Nullable CloseWebSocketFrame of(CloseReason reason) {
        WebSocketCloseStatus status = switch (reason) {
            // the client is not reading, or its data cannot be parsed
            case SLOW_CONSUMER_PENDING_BYTES,
                    SLOW_CONSUMER_WRITE_DEADLINE,
                    WRITE_ERROR,
                    READ_ERROR,
                    TLS_HANDSHAKE_ERROR -> null;
            case CLIENT_CLOSED -> WebSocketCloseStatus.NORMAL_CLOSURE;
            case SERVER_SHUTDOWN, STALE_CONNECTION -> WebSocketCloseStatus.ENDPOINT_UNAVAILABLE;
            case PARSE_ERROR, PROTOCOL_VIOLATION, BAD_CLIENT_PROTOCOL_VERSION -> WebSocketCloseStatus.PROTOCOL_ERROR;
            case AUTHENTICATION_TIMEOUT,
                    AUTHENTICATION_FAILURE,
                    AUTHENTICATION_EXPIRED,
                    CREDENTIALS_REVOKED,
                    MAX_CONNECTIONS_EXCEEDED,
                    MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                    MAX_CONTROL_LINE_EXCEEDED,
                    MAX_SUBSCRIPTIONS_EXCEEDED,
                    MISSING_ACCOUNT -> WebSocketCloseStatus.POLICY_VIOLATION;
            case MAX_PAYLOAD_EXCEEDED -> WebSocketCloseStatus.MESSAGE_TOO_BIG;
            default -> WebSocketCloseStatus.INTERNAL_SERVER_ERROR;
        };
        return status == null ? null : new CloseWebSocketFrame(status, reason.text());
    }
}
