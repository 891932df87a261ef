package dev.natsbroker.spring.client.pull;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nats.client.support.Status;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a server tells the sender of a pull request besides messages (ADR-13, ADR-37). Immutable. */
public final class PullStatus {
    private static final Pattern LIMIT = Pattern.compile("Exceeded MaxRequest(Batch|MaxBytes) of (\\d{1,18})");

    /** The meanings of a status. All but the first end the request. */
    public enum Kind {
        /** The request still waits. */
        HEARTBEAT,
        /** The request has expired, or was not to wait. */
        NO_MESSAGES,
        /** All messages were sent, and bytes are left. */
        BATCH_COMPLETED,
        /** The next message does not fit into the bytes that are left. */
        TOO_FEW_BYTES,
        /** The request exceeds a limit of the consumer, or too many are waiting. */
        LIMIT_EXCEEDED,
        /** The consumer has another leader. */
        LEADER_CHANGED,
        /** The server is stopping. */
        SERVER_SHUTDOWN,
        /** The consumer was deleted, or replaced by a push consumer. */
        CONSUMER_GONE,
        /** A conflict that has no kind of its own. */
        OTHER_CONFLICT,
        /** Another client is the pinned one of the priority group. */
        NOT_PINNED,
        /** The consumer does not exist, or has no leader. */
        NO_RESPONDERS,
        /** Anything else, such as a request that is not valid. */
        REJECTED
    }

    private final Status status;
    private final @Nullable Headers headers;
    private final String text;

    private PullStatus(Status status, @Nullable Headers headers) {
        this.status = status;
        this.headers = headers;
        this.text = String.valueOf(status.getMessage());
    }

    /** The status in a response to a pull request; null if that is a delivery. */
    public static @Nullable PullStatus of(Message response) {
        Status status = response.getStatus();
        return status == null ? null : new PullStatus(status, response.getHeaders());
    }

    /** What the status means. */
    public Kind kind() {
        if (status.isHeartbeat()) {
            return Kind.HEARTBEAT;
        }
        return switch (status.getCode()) {
            case 404, 408 -> Kind.NO_MESSAGES;
            case 409 -> conflict();
            case 423 -> Kind.NOT_PINNED;
            case 503 -> Kind.NO_RESPONDERS;
            default -> Kind.REJECTED;
        };
    }

    private Kind conflict() {
        if (text.startsWith("Batch Completed")) {
            return Kind.BATCH_COMPLETED;
        }
        if (text.startsWith("Message Size")) {
            return Kind.TOO_FEW_BYTES;
        }
        if (text.startsWith("Exceeded")) {
            return Kind.LIMIT_EXCEEDED;
        }
        if (text.startsWith("Leadership")) {
            return Kind.LEADER_CHANGED;
        }
        if (text.startsWith("Server Shutdown")) {
            return Kind.SERVER_SHUTDOWN;
        }
        boolean isGone = text.startsWith("Consumer Deleted") || text.startsWith("Consumer is push");
        return isGone ? Kind.CONSUMER_GONE : Kind.OTHER_CONFLICT;
    }

    /** The server's description. */
    public String text() {
        return text;
    }

    /** The consumer sequence that was last delivered, as a heartbeat has it; -1 if it is not stated. */
    public long lastDelivered() {
        return number(NatsJetStreamConstants.LAST_CONSUMER_HDR);
    }

    /** The messages that the ended request has left; -1 if it is not stated. */
    public long unsentMessages() {
        return number("Nats-Pending-Messages");
    }

    /** The bytes that the ended request has left; -1 if it is not stated. */
    public long unsentBytes() {
        return number("Nats-Pending-Bytes");
    }

    /** The consumer's limit on the messages of a request, if the request has exceeded that; otherwise -1. */
    public long batchMax() {
        return limit("Batch");
    }

    /** The consumer's limit on the bytes of a request, if the request has exceeded that; otherwise -1. */
    public long bytesMax() {
        return limit("MaxBytes");
    }

    private long limit(String name) {
        Matcher limit = LIMIT.matcher(text);
        return limit.matches() && limit.group(1).equals(name) ? Long.parseLong(limit.group(2)) : -1;
    }

    private long number(String header) {
        String value = headers == null ? null : headers.getFirst(header);
        return value == null ? -1 : Long.parseLong(value);
    }

    Status status() {
        return status;
    }

    @Override
    public String toString() {
        return status.getCode() + " " + text;
    }
}
