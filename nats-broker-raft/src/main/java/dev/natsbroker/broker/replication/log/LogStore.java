package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.ServerBudget;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The open log of a replica. Thread-safe, but only one thread at a time appends or truncates. Every method that may throw an
 * {@link IOException} blocks on disk I/O. After a write failure the log can only be read and closed, because a successful retry proves
 * nothing.
 */
public final class LogStore implements AutoCloseable {
    private static final int RECENT_BYTES = 4 << 20;
    private static final int RELEASED_BYTES = 128 << 10;

    private interface Change {
        void make() throws IOException;
    }

    private final LogDirectory directory;
    private final LogSegments segments;
    private final SyncedMark synced;
    private final Generations generations;
    private final RecentEntries recent;
    private final AtomicReference<LogIndex> logIndex;

    /** Guards the note, the generations and the head of the log; acquired before {@link #endLock}. */
    private final ReentrantLock noteLock = new ReentrantLock();

    private final ReentrantLock endLock = new ReentrantLock();
    private volatile MemberFile note;
    private volatile long durable;
    private volatile long released = -1;
    private volatile @Nullable IOException rejection;

    LogStore(
            LogDirectory directory,
            MemberFile note,
            LogIndex found,
            LogSegments segments,
            SyncedMark synced,
            Generations generations) {
        this.directory = directory;
        this.note = note;
        this.logIndex = new AtomicReference<>(found);
        this.segments = segments;
        this.synced = synced;
        this.generations = generations;
        this.durable = found.last().index();
        this.recent = new RecentEntries(durable + 1);
    }

    /** Distinguishes this replica from earlier replicas on the same server. */
    public String incarnation() {
        return note.incarnation();
    }

    /** The current metadata of the log. */
    public LogIndex logIndex() {
        return requireNonNull(logIndex.get());
    }

    /** The index of the last durable entry. */
    public long durable() {
        return durable;
    }

    /** The size of the entries in the files. */
    public long bytes() {
        return segments.bytes();
    }

    /** About the size of the files that wait to be overwritten. */
    public long spareBytes() {
        return segments.spareBytes();
    }

    /** The index at which the last file begins. */
    public long newestFile() {
        return segments.newest();
    }

    /** The size of the entries in memory. */
    public long recentBytes() {
        return recent.bytes();
    }

    /** The latest vote. */
    public Vote vote() {
        return note.vote();
    }

    /** Persists a vote, unless a later one has superseded it. */
    public void vote(Vote vote) throws IOException {
        change(noteLock, () -> {
            if (vote.isAfter(vote())) {
                write(note.with(vote));
            }
        });
    }

    /** The generations of this replica and of the other members. */
    public Generations generations() {
        return generations;
    }

    /** Durably increments this replica's generation. */
    public void advanceGeneration() throws IOException {
        change(noteLock, generations::advance);
    }

    /** Writes the generations received from the other members. */
    public void saveGenerations() throws IOException {
        change(noteLock, generations::save);
    }

    /** Adds an entry in memory; {@link #sync} writes it. */
    public void append(Entry entry) {
        recent.add(entry);
        logIndex.updateAndGet(before -> before.with(entry));
    }

    /** Makes pending entries durable: all of them, or as many as fit into one file. */
    public void sync() throws IOException {
        syncEntries();
        markSynced();
    }

    /** The part of {@link #sync} that an acknowledgement has to wait for; {@link #markSynced} is the rest. */
    public void syncEntries() throws IOException {
        change(endLock, () -> {
            List<Entry> entries = recent.read(durable + 1, logIndex().last().index(), directory.segmentBytes());
            if (!entries.isEmpty()) {
                segments.append(entries);
                durable = entries.get(entries.size() - 1).index();
            }
        });
    }

    /** Records how far the log is durable, so that a later loss of these entries is recognized. */
    public void markSynced() throws IOException {
        change(endLock, () -> {
            synced.write(durable);
            recent.shrink(RECENT_BYTES, durable);
            recent.shrink(RELEASED_BYTES, Math.min(released, durable));
        });
    }

    /** Evicts the entries up to {@code index} from memory. No reader is expected to need them, and the garbage collector would only copy them. */
    public void release(long index) {
        released = index;
    }

    /** Persists the synced index, and frees the memory of an idle log. */
    public void settle(boolean isIdle) throws IOException {
        change(endLock, () -> {
            synced.force();
            recent.shrink(isIdle ? 0 : RECENT_BYTES, durable);
        });
    }

    /** Evicts durable entries from memory as far as the other logs of the server need it. */
    public void limitRecent(ServerBudget.Part part) throws IOException {
        if (part.isShared()) {
            change(endLock, () -> recent.shrink((int) part.limit(RECENT_BYTES), durable));
        }
        part.hold(recent.bytes());
    }

    /** The entries {@code from} to {@code to}, until their size reaches {@code bytesMax}; none if the first is not in memory. */
    public List<Entry> recent(long from, long to, int bytesMax) {
        return recent.read(from, to, bytesMax);
    }

    /**
     * Reads entry {@code from}, and possibly more up to {@code to} and about {@code bytesMax}.
     *
     * @throws CompactedException if the log begins later
     */
    public List<Entry> read(long from, long to, int bytesMax) throws IOException {
        List<Entry> entries = recent(from, to, bytesMax);
        try {
            return entries.isEmpty() ? segments.read(from, Math.min(to, durable), bytesMax) : entries;
        } catch (IOException e) {
            long base = logIndex().base().index();
            if (from <= base) {
                throw new CompactedException(base);
            }
            throw e;
        }
    }

    /** Durably drops the entries from {@code index} on. */
    public void truncate(long index) throws IOException {
        changeBothEnds(() -> {
            while (durable < index - 1) {
                sync();
            }
            logIndex.updateAndGet(before -> before.upTo(index - 1));
            continueAfter(index - 1);
        });
    }

    /** Drops all entries, and continues after a base that the log does not contain. */
    public void restartAfter(LogBase base) throws IOException {
        changeBothEnds(() -> {
            if (logIndex().last().index() >= base.index()) {
                truncate(base.index()); // otherwise a crash could leave these entries after the new base
            }
            write(note.with(base));
            logIndex.set(LogIndex.of(base));
            continueAfter(base.index());
            segments.forget(base.index(), true);
        });
    }

    private void continueAfter(long index) throws IOException {
        synced.write(index);
        synced.force();
        durable = index;
        recent.restartAt(index + 1);
        segments.continueAt(index + 1);
        directory.entryData().truncate(index + 1);
    }

    /** Compacts the log: discards the files that end more than {@code tailBytes} before the committed entry {@code index}. */
    public void forget(long index, long tailBytes) throws IOException {
        change(noteLock, () -> compact(segments.dispensable(index, tailBytes), true));
    }

    /** Deletes the spare files, and the files up to the committed entry {@code index} that end more than {@code bytes} before the end of the log. */
    public void shrink(long index, long bytes) throws IOException {
        change(noteLock, () -> {
            segments.deleteSpares();
            compact(Math.min(segments.dispensable(index, 0), segments.dispensable(durable, bytes)), false);
        });
    }

    /** Deletes the files that wait to be overwritten. */
    public void deleteSpares() throws IOException {
        change(noteLock, segments::deleteSpares);
    }

    /**
     * Compacts the log up to the committed entry {@code index}, and leaves nothing of those entries in any file. Appends wait only for the start of
     * a new file.
     *
     * @return false if the disk has no space to copy the entries that share a file with them, or cannot delete a file; the log remains usable
     */
    public boolean erase(long index) throws IOException {
        AtomicBoolean isErased = new AtomicBoolean();
        change(noteLock, () -> {
            segments.deleteSpares();
            change(endLock, () -> {
                while (durable < index) {
                    sync();
                }
                segments.continueAt(durable + 1);
            });
            compact(segments.dispensable(index, 0), false); // first, because it makes space for the copy
            segments.cutRemains();
            if (index > logIndex().base().index() && segments.splitAfter(index)) {
                compact(index, false);
            }
            isErased.set(logIndex().base().index() >= index
                    && directory.entryData().erase(index)
                    && !directory.disk().hasUndeleted(directory.path()));
        });
        return isErased.get();
    }

    private void compact(long last, boolean recycles) throws IOException {
        if (last > logIndex().base().index()) {
            LogBase base = logIndex().baseAt(last);
            write(note.with(base));
            logIndex.updateAndGet(before -> before.after(base));
            segments.forget(last, recycles);
        }
    }

    private void write(MemberFile changed) throws IOException {
        changed.write(directory.disk(), directory.path());
        note = changed;
    }

    private void changeBothEnds(Change change) throws IOException {
        change(noteLock, () -> change(endLock, change));
    }

    private void change(ReentrantLock lock, Change change) throws IOException {
        lock.lock();
        try {
            IOException earlier = rejection;
            if (earlier != null) {
                throw earlier;
            }
            change.make();
        } catch (IOException e) {
            rejection = e;
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Stops writing; durable entries can still be read. */
    @Override
    @SuppressWarnings("try") // each file is closed even if another one fails to
    public void close() throws IOException {
        noteLock.lock();
        endLock.lock();
        try (segments;
                synced;
                Closeable unused = generations::close) {
            if (rejection == null) {
                rejection = new IOException("The log in " + directory.path() + " is closed");
                synced.force();
            }
        } finally {
            endLock.unlock();
            noteLock.unlock();
        }
    }
}
