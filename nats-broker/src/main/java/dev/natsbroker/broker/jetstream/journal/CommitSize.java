package dev.natsbroker.broker.jetstream.journal;

/** The usual size of a log's commits, which tells publishers that pipeline much data from those that wait. Owned by the lane. */
public final class CommitSize {

    /** With commits of this size, there are only a few hundred between two checkpoints. */
    static final int LARGE_BYTES = 128 << 10;

    /** The smoothing divisor of the moving average. */
    private static final int SMOOTHING = 8;

    private long usualBytes;

    public void committed(long bytes) {
        usualBytes += (bytes - usualBytes) / SMOOTHING;
    }

    /** See {@link CommandLog#hasSmallCommits}. */
    public boolean isSmall() {
        return usualBytes < LARGE_BYTES;
    }
}
