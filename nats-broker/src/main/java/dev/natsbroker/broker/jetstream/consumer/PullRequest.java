package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.Requester;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A MSG.NEXT request and its remaining budget. Times are from the monotonic clock. Owned by the lane. */
final class PullRequest extends Reader {
    static final int LOWEST_PRIORITY = Integer.MAX_VALUE;

    final byte[] reply;
    final NextRequest asked;
    final long expiresNanos;
    long heartbeatNanos;
    long messagesLeft;
    long bytesLeft;
    long delivered;

    /** The messages that the consumer has skipped because this request was denied them. */
    int skipped;

    /** The pin that its client holds, empty if none. */
    String pin;

    /** Its client if that is in another account; on the reply subject itself, a server always has interest. */
    @Nullable
    Requester importer;

    @Nullable
    PullRequest next;

    @Nullable
    PullRequest previous;

    PullRequest(byte[] buffer, int replyOffset, int replyLength, NextRequest asked, long nowNanos) {
        this.reply = Arrays.copyOfRange(buffer, replyOffset, replyOffset + replyLength);
        this.asked = asked;
        this.expiresNanos = nowNanos + asked.expiresNanos;
        this.heartbeatNanos = nowNanos + asked.heartbeatNanos;
        this.messagesLeft = asked.batch;
        this.bytesLeft = asked.maxBytes;
        this.pin = asked.id;
    }

    /** A gateway removes its prefix from the reply subject. */
    boolean isAnsweredAt(byte[] inbox) {
        return reply.length >= inbox.length
                && Arrays.equals(reply, reply.length - inbox.length, reply.length, inbox, 0, inbox.length);
    }

    boolean isExpired(long nowNanos) {
        return asked.expiresNanos != 0 && expiresNanos - nowNanos <= 0;
    }

    boolean hasImporterLeft() {
        return importer != null && importer.hasLeft();
    }

    long ageNanos(long nowNanos) {
        return nowNanos - (expiresNanos - asked.expiresNanos);
    }

    boolean hasHeartbeat() {
        return asked.heartbeatNanos > 0;
    }

    /** For ordering within a prioritized group. */
    int priority() {
        return asked.hasGroup ? (int) asked.priority : LOWEST_PRIORITY;
    }
}
