package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The publishes without a reply subject that a leader has logged, until they are committed. Nobody would send them again if an election
 * discards them. Owned by the lane; allocates only to grow.
 *
 * <pre>
 *   | sequence i64 | length i32 | {@link HeldPublish} | …
 * </pre>
 */
final class UncommittedPublishes {
    /** In place of the sequence of a publish that the log has not taken any more. */
    static final long NOT_LOGGED = Long.MAX_VALUE;

    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;
    private static final int BYTES_MAX = 64 << 20;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StreamCommit commit;
    private final StreamContext context;
    private final HeapBudget.Share heap;
    private final Runnable onCommit = this::committed;
    private ByteBuffer entries = ByteBuffer.allocate(0);
    private int first;

    /** The sequence of the last publish for which there was no room. */
    private long omitted;

    private boolean awaitsCommit;
    private boolean isReleaseDue;

    UncommittedPublishes(StreamContext context, StreamCommit commit) {
        this.context = context;
        this.heap = context.host().heap().newShare();
        this.commit = commit;
    }

    void add(long sequence, Message message) {
        int length = HeldPublish.lengthOf(message);
        if (entries.remaining() >= HEAD_BYTES + length || makeRoom(HEAD_BYTES + length)) {
            HeldPublish.write(message, entries.putLong(sequence).putInt(length));
            awaitCommit();
        } else {
            omitted = sequence;
        }
    }

    private boolean makeRoom(int length) {
        int used = entries.position() - first;
        int wanted = 2 * used + length;
        if (wanted > entries.capacity() && (wanted > BYTES_MAX || !heap.admits(wanted))) {
            return false;
        }
        byte[] bytes = entries.array();
        entries = (wanted > entries.capacity() ? ByteBuffer.allocate(wanted) : entries.clear()).put(bytes, first, used);
        heap.set(entries.capacity());
        first = 0;
        return true;
    }

    private void awaitCommit() {
        if (!awaitsCommit && entries.getLong(first) != NOT_LOGGED) {
            awaitsCommit = true;
            commit.whenDurable(onCommit);
        }
    }

    private void committed() {
        awaitsCommit = false;
        int before = first;
        while (first < entries.position() && entries.getLong(first) <= commit.committed()) {
            first = endOf(first);
        }
        if (first == entries.position()) {
            clear();
        } else if (first > before) {
            awaitCommit();
        }
    }

    private int endOf(int entry) {
        return entry + HEAD_BYTES + entries.getInt(entry + Long.BYTES);
    }

    void clear() {
        first = 0;
        entries.clear();
        if (!isReleaseDue && entries.capacity() > 0) {
            isReleaseDue = true;
            context.services().lane().timers().after(IDLE_NANOS, this::releaseIfEmpty);
        }
    }

    private void releaseIfEmpty() {
        isReleaseDue = false;
        if (entries.position() == 0) {
            entries = ByteBuffer.allocate(0);
            heap.set(0);
        }
    }

    /** Forgets all, and returns those that a stream lacks which ends at {@code lastSequence}. */
    List<HeldPublish> takeAfter(long lastSequence) {
        List<HeldPublish> lacking = new ArrayList<>();
        for (int entry = first; entry < entries.position(); entry = endOf(entry)) {
            if (entries.getLong(entry) > lastSequence) {
                lacking.addAll(
                        HeldPublish.decode(Arrays.copyOfRange(entries.array(), entry + HEAD_BYTES, endOf(entry))));
            }
        }
        if (omitted > lastSequence) {
            context.refused(
                    Level.WARN,
                    RefusalCause.PUBLISH_LOST,
                    "has lost uncommitted messages without a reply subject in an election, for lack of heap");
        }
        clear();
        return lacking;
    }
}
