package dev.natsbroker.broker.jetstream.stream.origin;

/**
 * Where a link asks its origin to begin. A restored origin uses sequences again, so the first delivery has to be a message that the copy has:
 * two streams that share a message also share those before it. That needs nothing but consumers, so it works with any server. Owned by the lane.
 *
 * <pre>
 *   at the position ── no such delivery ──→ stepping back, ever further, until there is one or the origin begins
 *         ↓ another identity                    ↑
 *   from the start ── the copy has the first message, and is far ahead
 * </pre>
 */
final class OriginSearch {
    private static final int STEP = 16;

    /** Fewer messages than this are read again rather than searched. */
    private static final int FAR = 1_000;

    private enum State {
        AT_POSITION,
        /** A work queue or an interest stream would keep the consumer, and with it a start that proves too late. */
        FROM_START,
        STEPPING_BACK,
        /** A copied message no longer fits through the connection. */
        BEHIND_POSITION
    }

    private State state = State.AT_POSITION;
    private long distance;
    private boolean isRejected;

    /** The greatest distance within which the origin has no copied message, and the number of its messages from there on. */
    private long tooNear;

    private long uncopied;

    /** The least distance from which many messages would be read again; 0 if none is known. */
    private long tooFar;

    /** The sequence to ask for, given that of the last copied message; 0 for the configured start. */
    long start(long position) {
        if (position == 0) {
            return 0;
        }
        return switch (state) {
            case AT_POSITION -> position;
            case FROM_START -> 0;
            case STEPPING_BACK -> Math.max(1, position - distance);
            case BEHIND_POSITION -> position + 1;
        };
    }

    /** The origin has another identity, or fewer messages than the copy has had. */
    void rejected() {
        isRejected = true;
        state = State.FROM_START;
    }

    /** Whether the origin would reject a request with its former identity again. */
    boolean isRejected() {
        return isRejected;
    }

    /** The {@code pending} messages from this start on do not begin with a copied one. */
    void stepBack(long pending) {
        if (state != State.STEPPING_BACK) {
            state = State.STEPPING_BACK;
            distance = 0;
            tooFar = 0;
        }
        tooNear = distance;
        uncopied = pending;
        distance = tooFar > tooNear ? between() : Math.max(1, Math.min(tooNear, Long.MAX_VALUE / STEP)) * STEP;
    }

    private long between() {
        return tooFar - tooNear < FAR ? tooFar : tooNear + (tooFar - tooNear) / 2;
    }

    /** Whether a start has no more messages than a later one that had no copied message, so that none has to be fetched to tell. */
    boolean findsNothing(long pending) {
        return pending <= (state == State.STEPPING_BACK ? uncopied : 0);
    }

    /**
     * Takes back half of a step that has passed many messages, such as the keys of a bucket that seldom change; returns whether it does. The counts
     * only save traffic: the first delivery still decides.
     *
     * @param reached the distance at which the origin has begun
     */
    boolean stepsForward(long reached, long pending) {
        if (state != State.STEPPING_BACK
                || (tooFar > 0 && distance >= tooFar)
                || Math.min(pending - uncopied, reached - tooNear) < FAR) {
            return false;
        }
        tooFar = Math.min(reached, distance);
        distance = between();
        return true;
    }

    /** Goes near the position if that saves reading many {@code copied} messages again; returns whether it does. */
    boolean leavesOut(long copied) {
        if (state != State.FROM_START || copied < FAR) {
            return false;
        }
        stepBack(0);
        return true;
    }

    /** Gives up the check, unless the origin is known to have changed; returns whether it does. */
    boolean goesBehindPosition() {
        if (isRejected || state == State.BEHIND_POSITION) {
            return false;
        }
        state = State.BEHIND_POSITION;
        return true;
    }

    /** The connection has ended, and the next one may reach another origin. */
    void reset() {
        state = State.AT_POSITION;
        isRejected = false;
    }
}
