package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;

/**
 * Flow control of a push consumer: counts the bytes delivered since the client's last flow control reply, sends a request when the window is
 * half full, and stalls delivery when it is full. Owned by the lane.
 */
final class FlowControl {
    private static final long WINDOW_MAX = 32L << 20;
    private static final long WINDOW_FIRST = WINDOW_MAX / 16;
    private static final int TOKEN_LENGTH = 4;
    private static final byte[] NONE = {};
    private static final byte[] LAST_CONSUMER = AsciiBuffer.of("Nats-Last-Consumer:");
    private static final byte[] LAST_STREAM = AsciiBuffer.of("Nats-Last-Stream:");

    private final ConsumerContext context;
    private final StatusMessages statuses;
    private final ConsumerSubscriptions subscriptions;
    private long window = WINDOW_FIRST;
    private long outstanding;
    private long asked;
    private byte[] awaited = NONE;

    FlowControl(ConsumerContext context, StatusMessages statuses, ConsumerSubscriptions subscriptions) {
        this.context = context;
        this.statuses = statuses;
        this.subscriptions = subscriptions;
    }

    /** Forgets the deliveries so far, whose receiver may be gone and never reply. */
    void reset() {
        window = WINDOW_FIRST;
        outstanding = 0;
        asked = 0;
        awaited = NONE;
    }

    /** Whether a message may be delivered. */
    boolean hasSpace() {
        return !isOn() || outstanding <= window;
    }

    private boolean isOn() {
        return context.config().flowControl();
    }

    /** The reply subject of the outstanding request; empty if there is none. */
    byte[] awaited() {
        return awaited;
    }

    /** Counts a delivered message of the given size. */
    void sent(long size, byte[] target) {
        if (!isOn()) {
            return;
        }
        outstanding += size;
        if (awaited.length > 0) {
            if (outstanding - asked >= window) {
                asked += size;
            }
        } else if (outstanding > window / 2 || isFullOfPending()) {
            ask(target);
        }
    }

    private boolean isFullOfPending() {
        long max = context.maxAckPending();
        return acknowledges() && max > 0 && context.state.pending().pendingCount() >= max;
    }

    /** Whether the replies acknowledge messages. */
    boolean acknowledges() {
        return context.config().ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    /** Sends a request unless one is outstanding, for messages that only a flow control reply acknowledges. */
    void askForPending(byte[] target) {
        if (acknowledges() && awaited.length == 0 && context.state.pending().pendingCount() > 0) {
            ask(target);
        }
    }

    /** Sends a request if none is outstanding and {@code max_ack_pending} is reached. */
    void askWhenFull(byte[] target) {
        if (awaited.length == 0 && isFullOfPending()) {
            ask(target);
        }
    }

    private void ask(byte[] target) {
        asked = outstanding;
        String token = context.nuid.next().substring(0, TOKEN_LENGTH);
        awaited = AsciiBuffer.of(subscriptions.listenForFlowControl() + token);
        statuses.request(target, awaited, "100 FlowControl Request");
    }

    /** Processes a reply; returns whether it was the expected one. */
    boolean answered(Message reply) {
        boolean isAwaited = reply.subjectLength() == awaited.length
                && Subjects.equal(awaited, 0, reply.buffer(), reply.subjectOffset(), awaited.length);
        if (!isAwaited || awaited.length == 0) {
            return false;
        }
        window = Math.min(WINDOW_MAX, window * 2);
        outstanding = Math.max(0, outstanding - asked);
        asked = 0;
        awaited = NONE;
        return true;
    }

    /** The stream sequence that a reply acknowledges, -1 if none. */
    static long lastStream(Message reply) {
        return number(reply, LAST_STREAM);
    }

    /** The consumer sequence that a reply acknowledges, -1 if none. */
    static long lastConsumer(Message reply) {
        return number(reply, LAST_CONSUMER);
    }

    private static long number(Message reply, byte[] name) {
        String value = HeaderLines.value(reply, name);
        byte[] digits = value == null ? NONE : AsciiBuffer.of(value);
        return Digits.parse(digits, 0, digits.length);
    }
}
