package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Outline;
import dev.natsbroker.broker.replication.log.Vote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStore} as the log of Ratis. Its own log cannot tell a torn tail from damage, keeps votes without a checksum, syncs no directories,
 * writes each file twice, and holds objects for all entries. Thread-safe.
 */
final class StoredRaftLog extends RaftLogBase {
    private final Engine engine;
    private final LogStore store;

    /** @param committed up to where the log is known to be committed */
    StoredRaftLog(Engine engine, long committed, RaftProperties properties) {
        super(engine.division.getMemberId(), () -> committed, properties);
        this.engine = engine;
        this.store = engine.store;
    }

    /** Returns true only if Ratis has something to do: it would wake its thread that applies entries for each block. */
    @Override
    public boolean updateCommitIndex(long majorityIndex, long currentTerm, boolean isLeader) {
        long before = getLastCommittedIndex();
        if (Math.min(majorityIndex, getFlushIndex()) <= before
                || !super.updateCommitIndex(majorityIndex, currentTerm, isLeader)) {
            return false;
        }
        engine.seat.events.committed(getLastCommittedIndex());
        if (isLeader) {
            engine.leadership.tellSoon();
        }
        return store.outline().members().higherKey(before) != null;
    }

    /** Entries that are here already may still be on their way to the device, so the answer waits for them, too. */
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        for (LogEntryProto proto : entries) {
            Entry entry = Protos.entryOf(proto);
            if (!store.outline().contains(entry.mark())) {
                truncateImpl(entry.index());
                store.append(entry);
            }
        }
        long last = entries.get(entries.size() - 1).getIndex();
        // Ratis has dropped the members of all later entries, even if the request was a repetition and these stay.
        store.outline().members().tailMap(last, false).values().forEach(engine.internals::knowMembers);
        return List.of(engine.syncer.whenDurable(last));
    }

    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto entry, @Nullable TransactionContext context) {
        store.append(Protos.entryOf(entry));
        return engine.syncer.whenDurable(entry.getIndex());
    }

    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        if (index < getNextIndex()) {
            engine.syncer.dropFrom(index);
            try {
                store.truncate(index);
            } catch (IOException e) {
                engine.fail(e);
                throw new UncheckedIOException(e);
            }
        }
        return CompletableFuture.completedFuture(index);
    }

    /** Ratis reads entries only to apply them. Owners read blocks by themselves, so it gets empty entries in their place. */
    @Override
    public LogEntryProto get(long index) {
        Entry members = store.outline().members().get(index);
        return members != null
                ? Protos.of(members)
                : LogEntryProto.newBuilder()
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance())
                        .build();
    }

    /** Ratis looks among the entries that it commits only for those that name members. */
    @Override
    public LogEntryHeader[] getEntries(long startIndex, long endIndex) {
        List<LogEntryHeader> headers = new ArrayList<>();
        for (Entry members :
                store.outline().members().subMap(startIndex, endIndex).values()) {
            headers.add(LogEntryHeader.valueOf(termIndexOf(members.mark()), LogEntryBodyCase.CONFIGURATIONENTRY));
        }
        return headers.toArray(LogEntryHeader.EMPTY_ARRAY);
    }

    @Override
    public boolean contains(TermIndex place) {
        return store.outline().contains(new LogMark(place.getTerm(), place.getIndex()));
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        Outline outline = store.outline();
        return outline.knows(index) ? termIndexOf(outline.markAt(index)) : null;
    }

    @Override
    public TermIndex getLastEntryTermIndex() {
        return termIndexOf(store.outline().last());
    }

    private static TermIndex termIndexOf(LogMark mark) {
        return TermIndex.valueOf(mark.term(), mark.index());
    }

    @Override
    public long getStartIndex() {
        return store.outline().base().index() + 1;
    }

    @Override
    public long getNextIndex() {
        return store.outline().last().index() + 1;
    }

    @Override
    public long getFlushIndex() {
        return store.durable();
    }

    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        try {
            store.vote(new Vote(metadata.getTerm(), metadata.getVotedFor().toString()));
        } catch (IOException e) {
            engine.fail(e);
            throw e;
        }
    }

    @Override
    public RaftStorageMetadata loadMetadata() {
        return RaftStorageMetadata.valueOf(
                store.vote().term(), RaftPeerId.valueOf(store.vote().candidate()));
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return header -> {};
    }

    @Override
    public RaftLog.EntryWithData getEntryWithData(long index) {
        throw new UnsupportedOperationException("Appenders read from the store");
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        throw new UnsupportedOperationException("The store forgets after the owner's checkpoints");
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        throw new UnsupportedOperationException("Another engine starts after a copied checkpoint");
    }
}
