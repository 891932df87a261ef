package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.replication.log.LogIndex;
import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Vote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link LogStore} as Ratis's log. Ratis's own log cannot distinguish a torn tail from corruption, stores votes without a checksum,
 * syncs no directories, writes each file twice, and holds objects for all entries. Thread-safe.
 */
final class StoredRaftLog extends RaftLogBase {
    private static final int APPLY_BATCH_BYTES = 2 << 20;

    /** How much a leader commits ahead of its own disk. It holds these entries in memory. */
    private static final int AHEAD_BYTES_MAX = 8 << 20;

    private final LogStore store;
    private final Syncer syncer;
    private final Candidacy candidacy;
    private final LogPlug plug;
    private final Events events;
    private final NodeTasks tasks;
    private final Followers followers;
    private final ServerBudget.Part recent;

    /** The writes of this server until Ratis has applied them, which is when it completes their requests. */
    private final Map<Long, LogEntryProto> ownWrites = new ConcurrentHashMap<>();

    private final AtomicLong ownBytes = new AtomicLong();

    /** Set only while a leader commits entries that a majority has without it. */
    private volatile long durableElsewhere = -1;

    /** @param committed the initial commit index */
    StoredRaftLog(
            RaftServer.Division division,
            LogStore store,
            Syncer syncer,
            Candidacy candidacy,
            LogPlug plug,
            long committed,
            Events events,
            NodeTasks tasks,
            Followers followers,
            ServerBudget.Part recent) {
        super(division.getMemberId(), () -> committed, division.getRaftServer().getProperties());
        this.store = store;
        this.syncer = syncer;
        this.candidacy = candidacy;
        this.plug = plug;
        this.events = events;
        this.tasks = tasks;
        this.followers = followers;
        this.recent = recent;
    }

    /**
     * Notifies the owner of a commit. The result only decides whether Ratis wakes its apply thread, which polls every 100 ms anyway. It is
     * woken for a configuration, and to release the memory of writes, so that small blocks are applied in batches.
     */
    @Override
    public boolean updateCommitIndex(long majorityIndex, long currentTerm, boolean isLeader) {
        long before = getLastCommittedIndex();
        if (!commit(majorityIndex, currentTerm, isLeader)) {
            return false;
        }
        events.committed(getLastCommittedIndex());
        if (isLeader) {
            followers.flushSoon();
        }
        return ownBytes.get() >= APPLY_BATCH_BYTES || store.logIndex().members().higherKey(before) != null;
    }

    /** Ratis commits nothing beyond a leader's own flush index. Raft does not need that, and one slow disk would delay every commit. */
    private boolean commit(long majorityIndex, long currentTerm, boolean isLeader) {
        if (!isLeader || majorityIndex <= store.durable()) {
            return super.updateCommitIndex(majorityIndex, currentTerm, isLeader);
        }
        durableElsewhere = lastAheadOfDisk(majorityIndex);
        try {
            return super.updateCommitIndex(majorityIndex, currentTerm, true);
        } finally {
            durableElsewhere = -1;
        }
    }

    /** A configuration waits for the leader's disk, so that no restart takes the leader back to other members. */
    private long lastAheadOfDisk(long majorityIndex) {
        long last = store.durable();
        recent.hold(store.recentBytes()); // the syncer does not report while the disk stalls
        for (Entry entry : store.recent(last + 1, majorityIndex, (int) recent.limit(AHEAD_BYTES_MAX))) {
            if (entry.tag() == Entry.MEMBERS) {
                break;
            }
            last = entry.index();
        }
        return last;
    }

    /** Entries that are already present may not be durable yet, so the reply waits for them too. */
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        for (LogEntryProto proto : entries) {
            Entry entry = Protos.entryOf(proto);
            if (!store.logIndex().contains(entry.mark())) {
                truncateImpl(entry.index());
                store.append(entry);
            }
        }
        long last = entries.get(entries.size() - 1).getIndex();
        // Ratis has dropped the configurations of all later entries, even if the request was a duplicate and the
        // entries remain.
        store.logIndex().members().tailMap(last, false).values().forEach(plug::addConfiguration);
        return List.of(syncer.whenDurable(last));
    }

    /**
     * Appends a leader's entry. Ratis learns by {@link #getFlushIndex} when it is durable, and would close the log if a later leader dropped
     * it before.
     */
    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto entry, @Nullable TransactionContext context) {
        if (entry.hasStateMachineLogEntry()) {
            ownWrites.put(entry.getIndex(), entry);
            ownBytes.addAndGet(entry.getSerializedSize());
        }
        Entry stored = Protos.entryOf(entry);
        store.append(stored);
        if (entry.hasStateMachineLogEntry()) { // sent first, since a follower's copy takes longer than this server's
            followers.appended(stored.index(), stored.length());
        }
        syncer.wake();
        return CompletableFuture.completedFuture(entry.getIndex());
    }

    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        if (index < getNextIndex()) {
            ownWrites.keySet().stream().filter(own -> own >= index).forEach(this::takeOwnWrite);
            syncer.dropFrom(index);
            try {
                store.truncate(index);
            } catch (IOException e) {
                tasks.fail(e);
                throw new UncheckedIOException(e);
            }
        }
        return CompletableFuture.completedFuture(index);
    }

    /**
     * Ratis reads entries only to apply them. Owners read blocks by themselves, so it gets empty entries in place of other servers' writes, and of
     * configurations.
     */
    @Override
    public LogEntryProto get(long index) {
        LogEntryProto own = takeOwnWrite(index);
        if (own != null) {
            return own;
        }
        Entry members = store.logIndex().members().get(index);
        if (members != null) {
            plug.applyConfiguration(members);
        }
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private @Nullable LogEntryProto takeOwnWrite(long index) {
        LogEntryProto own = ownWrites.remove(index);
        if (own != null) {
            ownBytes.addAndGet(-own.getSerializedSize());
        }
        return own;
    }

    /** Ratis scans the entries that it commits only for configurations. */
    @Override
    public LogEntryHeader[] getEntries(long startIndex, long endIndex) {
        List<LogEntryHeader> headers = new ArrayList<>();
        for (Entry members :
                store.logIndex().members().subMap(startIndex, endIndex).values()) {
            headers.add(LogEntryHeader.valueOf(termIndexOf(members.mark()), LogEntryBodyCase.CONFIGURATIONENTRY));
        }
        return headers.toArray(LogEntryHeader.EMPTY_ARRAY);
    }

    @Override
    public boolean contains(TermIndex place) {
        return store.logIndex().contains(new LogPosition(place.getTerm(), place.getIndex()));
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        LogIndex logIndex = store.logIndex();
        return logIndex.knows(index) ? termIndexOf(logIndex.markAt(index)) : null;
    }

    @Override
    public TermIndex getLastEntryTermIndex() {
        return termIndexOf(store.logIndex().last());
    }

    private static TermIndex termIndexOf(LogPosition mark) {
        return TermIndex.valueOf(mark.term(), mark.index());
    }

    @Override
    public long getStartIndex() {
        return store.logIndex().base().index() + 1;
    }

    @Override
    public long getNextIndex() {
        return store.logIndex().last().index() + 1;
    }

    @Override
    public long getFlushIndex() {
        return Math.max(store.durable(), durableElsewhere);
    }

    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        try {
            candidacy.write(new Vote(metadata.getTerm(), metadata.getVotedFor().toString()));
        } catch (IOException e) {
            tasks.fail(e);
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
        throw new UnsupportedOperationException("The store compacts after the owner's checkpoints");
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        throw new UnsupportedOperationException("Another node starts after a copied checkpoint");
    }
}
