package dev.natsbroker.spring.listener.jetstream.source;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The messages and bytes that a source has requested and not received, and what kind of request comes next.
 *
 * <p>A message does not say which request it answers, and the status that ends a request may overtake the messages of a replicated consumer.
 * So requests are counted together, in a round that ends when all their messages or bytes have arrived or were reported as unsent. The
 * server sends no status when a request's bytes are used up exactly.
 *
 * <p>Guarded by the lock of its source, except for {@link #messages}.
 */
public final class PullWindow {
    /** The kinds of requests; all of a round are of one kind. */
    public enum Kind {
        /** Waits for messages, within the source's share of the connection. Two may overlap. */
        SHARE,
        /** Follows a request whose bytes were too few. Needs a turn, and expires soon. */
        TURN,
        /** Like {@link #TURN}, but for one message of any size, which did not fit even into that. */
        SINGLE
    }

    private final AtomicInteger messages = new AtomicInteger();
    private long bytes;
    private long round;
    private Kind kind = Kind.SHARE;
    private long receivedBytes;
    private boolean tooFewBytes;

    /** The outstanding messages. May be read by any thread. */
    public int messages() {
        return messages.get();
    }

    /** Identifies the round; the statuses of earlier rounds are already accounted for. */
    public long round() {
        return round;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether a request for this many bytes may be sent now. */
    public boolean admits(long maxBytes) {
        return messages() == 0 || (kind == Kind.SHARE && !tooFewBytes && bytes <= maxBytes);
    }

    /** Counts a request; {@code maxBytes} is 0 for no limit. */
    public void requested(int batch, long maxBytes) {
        messages.addAndGet(batch);
        bytes += maxBytes == 0 ? Long.MAX_VALUE : maxBytes;
    }

    /** Counts messages with {@code size} bytes in all; returns whether that ends the round. */
    public boolean received(int count, long size) {
        if (messages() == 0) {
            return false; // of a request that was written off
        }
        receivedBytes += size;
        return unsent(count, size);
    }

    /** Counts what an ended request has left; returns whether that ends the round. */
    public boolean unsent(int count, long size) {
        bytes -= size;
        return messages.addAndGet(-count) <= 0 || bytes <= 0;
    }

    /** Notes that the next message did not fit into a request. */
    public void noteTooFewBytes() {
        tooFewBytes = true;
    }

    /** Writes off what is outstanding, and chooses the kind of the next round by whether {@code share} would have sufficed for this one. */
    public void endRound(long share) {
        if (tooFewBytes) {
            kind = kind == Kind.TURN && receivedBytes == 0 ? Kind.SINGLE : Kind.TURN;
        } else {
            kind = kind != Kind.SHARE && receivedBytes > share ? Kind.TURN : Kind.SHARE;
        }
        round++;
        messages.set(0);
        bytes = 0;
        receivedBytes = 0;
        tooFewBytes = false;
    }
}
