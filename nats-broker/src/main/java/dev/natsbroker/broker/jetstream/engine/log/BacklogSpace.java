package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.ArrayDeque;
import java.util.Deque;

/** The memory of all {@linkplain MessageBacklog backlogs} of a lane, and its limits. Owned by the lane. */
public final class BacklogSpace {
    static final int CHUNK_BYTES = 16 << 10;

    private static final int SPARE_CHUNKS_MAX = 256;
    private static final int KEPT_SCRATCH_BYTES_MAX = 2 << 20;
    private static final int KEPT_BYTES_MAX = SPARE_CHUNKS_MAX * CHUNK_BYTES + KEPT_SCRATCH_BYTES_MAX;

    /** Publishers that wait for their acknowledgements rarely have this much in flight, so they are not paused. */
    private static final long CROWDED_BYTES = 16L << 20;

    private final long bytesMax;
    private final Deque<byte[]> spare = new ArrayDeque<>();
    private byte[] scratch = {};
    private long bytes;
    private int backlogs;
    private long crowdedBytes;
    private long fullBytes;
    private ServerBudget.Part waiting = new ServerBudget(1).newPart();
    private ServerBudget.Part kept = new ServerBudget(1).newPart();
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.WAITING_PUBLISHES, () -> bytes);

    public BacklogSpace(long bytesMax) {
        this.bytesMax = bytesMax;
        review();
    }

    /** Makes it share the heap with the other uses of {@code budget}. */
    public void countIn(HeapBudget budget) {
        allowance.countIn(budget);
    }

    /** Makes it share these budgets with the other lanes: one for the messages, and one for the buffers that are kept for reuse. Called before its use. */
    public void shareWithLanes(ServerBudget ofMessages, ServerBudget ofBuffers) {
        waiting = ofMessages.newPart();
        kept = ofBuffers.newPart();
    }

    /** Called at the end of a batch, so that a message touches nothing that the lanes share. */
    void review() {
        waiting.hold(bytes);
        crowdedBytes = waiting.limit(Math.min(CROWDED_BYTES, bytesMax / 2));
        fullBytes = waiting.limit(bytesMax);
        if (kept.isShared()) {
            dropBuffersBeyond(kept.limit(KEPT_BYTES_MAX));
        }
        kept.hold(keptBytes());
    }

    private void dropBuffersBeyond(long limit) {
        while (keptBytes() > limit && !spare.isEmpty()) {
            spare.remove();
        }
        if (keptBytes() > limit && backlogs == 0) {
            scratch = new byte[0];
        }
    }

    private long keptBytes() {
        return (long) spare.size() * CHUNK_BYTES + scratch.length;
    }

    byte[] takeChunk() {
        byte[] chunk = spare.poll();
        return chunk == null ? new byte[CHUNK_BYTES] : chunk;
    }

    void giveBack(byte[] chunk) {
        if (spare.size() < SPARE_CHUNKS_MAX) {
            spare.push(chunk);
        }
    }

    /** An array of at least this length, which is valid until the next call. */
    byte[] scratch(int length) {
        if (scratch.length < length) {
            scratch = new byte[Math.max(length, Math.min(2 * length, KEPT_SCRATCH_BYTES_MAX))];
        }
        return scratch;
    }

    /** Called when the size of a backlog has changed. */
    void resized(long before, long after) {
        bytes += after - before;
        backlogs += Long.signum(after) - Long.signum(before);
        if (backlogs == 0 && scratch.length > KEPT_SCRATCH_BYTES_MAX) {
            scratch = new byte[0];
        }
    }

    /** Whether a backlog of this size is at least half as long as the average one. Only the publishers of such backlogs are paused or rejected. */
    boolean isLong(long backlogBytes) {
        return backlogBytes > 0 && 2 * backlogBytes * backlogs >= bytes;
    }

    /** Whether publishers have to pause. */
    boolean isCrowded() {
        return bytes > crowdedBytes || !allowance.allows(bytes);
    }

    /** Whether messages have to be rejected. */
    boolean isFull() {
        return bytes >= fullBytes;
    }
}
