package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.refusal.RefusalCause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The errors with a fixed text that are sent to a client as {@code -ERR '...'}, with the close reason of those that close the connection.
 * Errors that quote what the client sent are in {@link ControlLines}.
 */
public enum ProtocolError {
    /** An unknown operation, or a payload not followed by CRLF. */
    UNKNOWN_OPERATION("Unknown Protocol Operation", CloseReason.PROTOCOL_VIOLATION),
    /** The arguments of an operation are longer than {@code max_control_line}. */
    MAX_CONTROL_LINE("maximum control line exceeded", CloseReason.MAX_CONTROL_LINE_EXCEEDED),
    /** A message is larger than {@code max_payload}. */
    MAX_PAYLOAD("Maximum Payload Violation", CloseReason.MAX_PAYLOAD_EXCEEDED),
    /** Wrong credentials, or anything but CONNECT first where credentials are needed. */
    AUTHORIZATION_VIOLATION("Authorization Violation", CloseReason.AUTHENTICATION_FAILURE),
    /** No CONNECT in time. */
    AUTHENTICATION_TIMEOUT("Authentication Timeout", CloseReason.AUTHENTICATION_TIMEOUT),
    /** The user's credentials have expired. */
    AUTHENTICATION_EXPIRED("User Authentication Expired", CloseReason.AUTHENTICATION_EXPIRED),
    /** The user's account has expired, or was deleted. */
    ACCOUNT_EXPIRED("Account Authentication Expired", CloseReason.AUTHENTICATION_EXPIRED),
    /** The user's credentials were revoked. */
    AUTHENTICATION_REVOKED("User Authentication Revoked", CloseReason.CREDENTIALS_REVOKED),
    /** {@code protocol} is neither 0 nor 1. */
    INVALID_CLIENT_PROTOCOL("invalid client protocol", CloseReason.BAD_CLIENT_PROTOCOL_VERSION),
    /** {@code no_responders} without {@code headers}. */
    NO_RESPONDERS_REQUIRES_HEADERS(
            "no responders requires headers support", CloseReason.NO_RESPONDERS_REQUIRES_HEADERS),
    /** The server has {@code max_connections} clients. */
    MAX_CONNECTIONS("maximum connections exceeded", CloseReason.MAX_CONNECTIONS_EXCEEDED),
    /** The account has its maximum of clients. */
    MAX_ACCOUNT_CONNECTIONS(
            "maximum account active connections exceeded", CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED),
    /** The TLS handshake rate limit is exceeded. */
    CONNECTION_THROTTLED(
            "Connection throttling is active. Please try again later.", CloseReason.MAX_CONNECTIONS_EXCEEDED),
    /** Too many unanswered PINGs. */
    STALE_CONNECTION("Stale Connection", CloseReason.STALE_CONNECTION),
    /** The user's account could not be bound. */
    FAILED_ACCOUNT_REGISTRATION("Failed Account Registration", CloseReason.MISSING_ACCOUNT),
    /** The subscription limit is exceeded; the connection stays open. */
    MAX_SUBSCRIPTIONS("maximum subscriptions exceeded", null),
    /** SUB with an invalid subject; the connection stays open. */
    INVALID_SUBJECT("Invalid Subject", null),
    /** PUB of a pedantic client with an invalid subject; the connection stays open and the message is routed. */
    INVALID_PUBLISH_SUBJECT("Invalid Publish Subject", null);

    private final byte[] line;
    private final String text;
    private final @Nullable CloseReason closeReason;

    ProtocolError(String text, @Nullable CloseReason closeReason) {
        this.text = text;
        this.line = ControlLines.error(text);
        this.closeReason = closeReason;
    }

    /** The text between the quotes. */
    public String text() {
        return text;
    }

    /** The whole {@code -ERR} line; not to be changed. */
    public byte[] line() {
        return line;
    }

    /** The reason with which the connection is closed, or null if it stays open. */
    public @Nullable CloseReason closeReason() {
        return closeReason;
    }

    /** How it is counted. */
    public RefusalCause cause() {
        return switch (this) {
            case ACCOUNT_EXPIRED -> RefusalCause.ACCOUNT_EXPIRED;
            case CONNECTION_THROTTLED -> RefusalCause.HANDSHAKE_RATE;
            case MAX_SUBSCRIPTIONS -> RefusalCause.SUBSCRIPTION_LIMIT;
            case INVALID_SUBJECT, INVALID_PUBLISH_SUBJECT -> RefusalCause.INVALID_SUBJECT;
            default -> Objects.requireNonNull(closeReason).cause();
        };
    }
}
