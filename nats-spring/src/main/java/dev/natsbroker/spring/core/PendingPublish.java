package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/** A message between its call and its outcome. Owned by a {@link PublishQueue}. */
final class PendingPublish {
    /**
     * <pre>
     * QUEUED  → SENT     nothing before it is held
     * STALLED → PROBING  nothing before it is held, and its pause is over
     * SENT, PROBING → STALLED  refused
     * STALLED → QUEUED, PROBING → SENT  a probe of its stream was stored, or is not refused in time
     * </pre>
     *
     * A publish in any state but {@link #SENT} is <em>held</em>: later messages to its stream wait.
     */
    enum State {
        /** Waits for earlier messages. */
        QUEUED,
        /** Waits for its stream or for the connection. */
        STALLED,
        /** Under way alone, to find out whether its stream is back. */
        PROBING,
        /** Under way. */
        SENT
    }

    private final long number;
    private final StreamMessage message;
    private final Destination destination;
    private State state = State.QUEUED;
    private long since;
    private @Nullable JetStreamException refusal;
    private int refusedProbesBefore;

    /** {@code number} ascends in the order of the calls, from 1. */
    PendingPublish(long number, StreamMessage message, Destination destination) {
        this.number = number;
        this.message = message;
        this.destination = destination;
    }

    long number() {
        return number;
    }

    StreamMessage message() {
        return message;
    }

    Destination destination() {
        return destination;
    }

    State state() {
        return state;
    }

    void enter(State next, long now) {
        state = next;
        since = now;
    }

    long nanosInState(long now) {
        return now - since;
    }

    long nanosLeft(long now) {
        return message.deadline() - now;
    }

    boolean isUnderWay() {
        return state == State.SENT || state == State.PROBING;
    }

    /** Why it was not stored, or may not have been; null if it was never refused. */
    @Nullable
    JetStreamException refusal() {
        return refusal;
    }

    void refused(JetStreamException reason, long now) {
        if (state == State.PROBING && refusal != null) {
            destination.probeRefused();
        }
        if (refusal == null) {
            refusedProbesBefore = destination.refusedProbes();
        }
        // After a reply with an unknown outcome, "not stored" may be untrue.
        if (refusal == null || !StreamPublisher.isInDoubt(refusal)) {
            refusal = reason;
        }
        enter(State.STALLED, now);
    }

    /** The retries since its first refusal. Those of an earlier message to its subject count for it too. */
    int retries() {
        return destination.refusedProbes() - refusedProbesBefore;
    }
}
