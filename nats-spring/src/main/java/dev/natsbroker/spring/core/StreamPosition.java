package dev.natsbroker.spring.core;

import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamInfo;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Where a reader without a durable consumer resumes: a stream's creation time and a sequence. A stream that is created again under the same
 * name counts from 1, so a sequence alone would skip its beginning. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class StreamPosition {
    /** The next sequence of a reader that has not begun, and so starts where its deliver policy says. */
    public static final long NOT_BEGUN = 0;

    private final AtomicLong next = new AtomicLong(NOT_BEGUN);
    private volatile @Nullable Instant created;

    /** Creates the position of a reader that has not begun. */
    public StreamPosition() {}

    /** The sequence to resume at, or {@link #NOT_BEGUN}. */
    public long next() {
        return next.get();
    }

    /** What {@link #next()} would be after {@link #follow following} this stream. */
    public long nextIn(StreamInfo stream) {
        return isAnother(stream) ? Math.min(next(), 1) : next();
    }

    /** Makes this a position in the given stream; returns true, and moves to its beginning, if it has replaced the previous one. */
    public boolean follow(StreamInfo stream) {
        boolean replaced = isAnother(stream);
        created = stream.getCreateTime().toInstant();
        if (replaced) {
            rewindTo(1);
        }
        return replaced;
    }

    private boolean isAnother(StreamInfo stream) {
        Instant known = created;
        return known != null && (!known.equals(stream.getCreateTime().toInstant()) || endsBefore(stream));
    }

    /** A stream that is restored from a backup may keep its creation time. A replica that answers without a leader may just be behind. */
    private boolean endsBefore(StreamInfo stream) {
        ClusterInfo cluster = stream.getClusterInfo();
        return (cluster == null || cluster.getLeader() != null)
                && stream.getStreamState().getLastSequence() < next() - 1;
    }

    /** Begins after this sequence, which may be 0, unless the reader has begun. */
    public void beginAfter(long sequence) {
        next.compareAndSet(NOT_BEGUN, sequence + 1);
    }

    /** Records that the message with this sequence was read. */
    public void advancePast(long sequence) {
        next.set(sequence + 1);
    }

    /** Goes back to this sequence, if the reader is past it. */
    public void rewindTo(long sequence) {
        next.accumulateAndGet(sequence, Math::min);
    }
}
