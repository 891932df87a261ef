package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.DamagedReplicaException;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.vitals.RecentDurations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The stores of a group, from one load of a checkpoint until they are unloaded. Owned by the group's lane, except where noted. */
final class GroupStores implements BlockLog.Listener {
    /** A store, and the stream in it. */
    record Member(FileStreamStore store, StreamReplica copy) {
        long number() {
            return store.assetId();
        }
    }

    private record Dropped(FileStreamStore store, boolean isFormerCopy) {}

    private static final byte[] NOTHING = {};
    private static final byte[] FORMER_COPY = {1};

    /** Recovery deletes and recreates each store that its checkpoint lacks, which takes far longer than the few bytes of log suggest. */
    private static final int NEW_STORES_MAX = 100;

    private final ReplicaContext context;
    private final Lane lane;
    private final Replica replica;
    private final BlockLog log;
    private final StreamHosting.AttachedLog attached;
    private final ServerBudget.Part excess;
    private final StoreFolders folders;
    private final GroupHost host;
    private final Repairs repairs;
    private final ExportCleanup cleanup;
    private final Map<Long, Member> members = new ConcurrentHashMap<>();
    /** Their files stay until a checkpoint has been written without them. */
    private final List<Dropped> dropped = new ArrayList<>();

    private final Set<CompletableFuture<?>> creating = new HashSet<>();
    private long fence;

    /** The store that is about to be dropped because its stream was deleted; 0 if none. */
    private long ending;

    private int newStores;
    /** An interrupted checkpoint has left stores that hold the log up to here. */
    private long highestStored;

    /** Stays set if a store throws, until the stores are unloaded. */
    private boolean isInMidBlock;

    private volatile boolean isOpen;
    private boolean isClosed;

    GroupStores(
            ReplicaContext context,
            StreamHosting hosting,
            Lane lane,
            Replica replica,
            GroupHost host,
            Path directory,
            GroupNote note,
            RecentDurations times,
            LongPredicate isBeingExported) {
        this.context = context;
        this.lane = lane;
        this.replica = replica;
        this.fence = note.fence();
        this.log = new BlockLog(
                context.clusterClock(), lane, note.position(), replica.blobs(), times, context.budgets(), this);
        this.excess = context.budgets().excess().newPart();
        this.attached = hosting.attach(lane, log, log);
        this.folders = new StoreFolders(hosting.fileContext(log), directory, host.formerCopies());
        this.host = host;
        this.repairs = new Repairs(context, lane, replica, host, this);
        this.cleanup = new ExportCleanup(isBeingExported);
    }

    CompletableFuture<Void> open(GroupNote note, boolean scrubs) {
        return context.write(
                        lane,
                        () -> folders.open(note, host::definitionOf, host::formerCopiesOf, opened -> {
                            if (scrubs) {
                                opened.store().repair().scrub();
                            }
                            lane.execute(() -> add(opened));
                        }))
                .thenRun(() -> {
                    isOpen = true;
                    new TreeMap<>(members).values().forEach(repairs::review);
                    if (note.lacksExtents() || !note.targets().isEmpty()) {
                        replica.requestCheckpoint();
                    }
                });
    }

    private StreamReplica add(StoreFolders.Opened opened) {
        FileStreamStore store = opened.store();
        StreamReplica copy = attached.copyOf(store, opened.definition());
        members.put(store.assetId(), new Member(store, copy));
        highestStored = Math.max(highestStored, store.asset().highestPosition());
        return copy;
    }

    private StreamReplica addNew(StoreFolders.Opened opened) {
        if (++newStores >= NEW_STORES_MAX) {
            replica.requestCheckpoint();
        }
        return add(opened);
    }

    private StreamReplica addImported(StoreFolders.Opened opened) {
        StreamReplica copy = addNew(opened);
        repairs.review(new Member(opened.store(), copy));
        if (!opened.store().isComplete()) {
            replica.requestCheckpoint(); // the former copy that it has started from is removed soon
        }
        return copy;
    }

    BlockLog log() {
        return log;
    }

    Repairs repairs() {
        return repairs;
    }

    /** The log position that the stores have reached; after an interrupted checkpoint, only some of them. */
    long position() {
        return Math.max(log.position(), highestStored);
    }

    /** Whether the stores reflect a consistent log state that is committed at least up to {@code position}. */
    boolean hasApplied(long position) {
        return isOpen
                && !log.hasFailed()
                && !isInMidBlock
                && log.position() >= highestStored
                && log.durablePosition() >= position;
    }

    /** Whether a store can serve its contents to another replica that has applied the log up to {@code position}. */
    boolean canAnswer(long number, long position) {
        Member member = members.get(number);
        return hasApplied(position) && (member == null || !member.copy.isInMidChange());
    }

    /** Whether all stores are open, and none lacks anything. */
    boolean isComplete() {
        return isOpen && repairs.isEmpty();
    }

    @Nullable
    FileStreamStore store(long number) {
        Member member = members.get(number);
        return member == null ? null : member.store;
    }

    long fence() {
        return fence;
    }

    /** Thread-safe. */
    List<StreamReplica> copies() {
        return members.values().stream().map(Member::copy).toList();
    }

    /** Thread-safe. */
    @Nullable
    StreamReplica copy(long number) {
        Member member = members.get(number);
        return member == null ? null : member.copy;
    }

    /** Applies committed blocks; the stores that they create are prepared first, off the lane. */
    CompletableFuture<Void> apply(List<ByteBuffer> blocks) {
        Map<Long, byte[]> created = new TreeMap<>();
        Map<Long, byte[]> imported = new TreeMap<>();
        for (ByteBuffer bytes : blocks) {
            for (Block block = new Block(bytes); block.nextNewStore(); ) {
                (block.type() == Block.CREATE ? created : imported).put(block.asset(), block.copy());
            }
        }
        CompletableFuture<Void> ready = created.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : context.read(lane, () -> folders.create(created)).thenAccept(made -> made.forEach(this::addNew));
        for (Map.Entry<Long, byte[]> each : imported.entrySet()) {
            ready = ready.thenCompose(before -> context.read(
                            lane, () -> folders.openImported(each.getKey(), StoreImports.Entry.of(each.getValue()))))
                    .thenAccept(this::addImported);
        }
        return ready.thenRun(() -> blocks.forEach(bytes -> apply(new Block(bytes))));
    }

    private void apply(Block block) {
        if (block.position() != log.position()) {
            throw new DamagedReplicaException(
                    "its files end at position " + log.position() + ", the log continues at " + block.position());
        }
        isInMidBlock = true;
        applyEntries(block);
        isInMidBlock = false;
        log.followed(block.position());
    }

    private void applyEntries(Block block) {
        Member previous = null;
        while (block.next()) {
            previous = applyEntry(block, previous);
        }
    }

    /** Returns the member that it has changed, which the next entry probably changes too. */
    private @Nullable Member applyEntry(Block entry, @Nullable Member previous) {
        switch (entry.type()) {
            case Block.CREATE, Block.IMPORT -> {}
            case Block.PROBE -> ending = entry.asset();
            case Block.DROP -> remove(entry.asset(), false, entry.length() > 0);
            case Block.FENCE -> fence = entry.asset();
            default -> {
                Member member =
                        previous != null && previous.number() == entry.asset() ? previous : members.get(entry.asset());
                if (member != null) {
                    member.store
                            .asset()
                            .replay(entry.type(), entry.array(), entry.offset(), entry.length(), entry.position());
                }
                return member;
            }
        }
        return null;
    }

    /** Logs that the leader acts on this revision of the catalog. */
    void fence(long revision) {
        fence = revision;
        log.append(fence, Block.FENCE, NOTHING, 0, 0);
    }

    /** Creates and logs an empty store. */
    CompletableFuture<StreamReplica> create(long number, StreamDefinition definition) {
        byte[] meta = definition.toBytes();
        CompletableFuture<StreamReplica> made = context.read(lane, () -> folders.create(Map.of(number, meta)))
                .thenApply(opened -> {
                    log.append(number, Block.CREATE, meta, 0, meta.length);
                    return addNew(opened.get(0));
                });
        return whileCreating(made);
    }

    /** See {@link GroupLeader#importStore}. */
    CompletableFuture<StreamReplica> importStore(long number, byte @Nullable [] description) {
        return whileCreating(context.read(
                        lane,
                        () -> Optional.ofNullable(
                                description == null
                                        ? folders.imports().take(number)
                                        : StoreImports.Entry.of(description)))
                .thenCompose(entry -> entry.isEmpty()
                        ? Retries.unavailable()
                        : context.read(lane, () -> folders.openImported(number, entry.get()))
                                .thenApply(opened -> logImport(opened, Codec.encode(entry.get())))));
    }

    private StreamReplica logImport(StoreFolders.Opened opened, byte[] entry) {
        try {
            log.append(opened.store().assetId(), Block.IMPORT, entry, 0, entry.length);
        } catch (JournalFailedException e) {
            lane.runSafely(opened.store()::close);
            throw e;
        }
        return addImported(opened);
    }

    private CompletableFuture<StreamReplica> whileCreating(CompletableFuture<StreamReplica> made) {
        creating.add(made);
        return made.whenComplete((copy, failure) -> {
            creating.remove(made);
            if (failure != null && !log.hasFailed()) {
                log.assetFailed(failure);
            }
        });
    }

    /** Drops a store and logs that. */
    void drop(long number, boolean livesOn) {
        if (!livesOn) {
            ending = number;
            log.append(number, Block.PROBE, NOTHING, 0, 0);
        }
        StreamReplica copy = copy(number);
        boolean isFormerCopy = copy != null && host.isFormer(copy);
        byte[] bytes = isFormerCopy ? FORMER_COPY : NOTHING;
        remove(number, true, isFormerCopy);
        log.append(number, Block.DROP, bytes, 0, bytes.length);
    }

    private void remove(long number, boolean isDeleted, boolean isFormerCopy) {
        Member member = members.remove(number);
        if (member != null) {
            member.copy.close(isDeleted);
            dropped.add(new Dropped(member.store, isFormerCopy));
            if (number != ending) { // the stream may live on elsewhere, and this log would not learn of its erasures
                replica.eraseLog();
            }
            replica.requestCheckpoint();
        }
    }

    /** Completes when all that was logged so far is committed. */
    CompletableFuture<Boolean> committed() {
        return committed(log.position());
    }

    /** Completes when the log is committed up to {@code position}. */
    CompletableFuture<Boolean> committed(long position) {
        return attached.commits().future(position, true);
    }

    /** Whether the stores reflect a consistent, committed log state. */
    boolean isReadable() {
        return hasApplied(log.position());
    }

    /** Whether no stream runs, and the stores hold what is committed and nothing else. */
    boolean isAtRest() {
        return !log.hasFailed()
                && log.position() == log.durablePosition()
                && creating.isEmpty()
                && members.values().stream().allMatch(member -> member.copy.entry() == null);
    }

    private void limitExcess(List<? extends JournaledAsset> assets) {
        long allowed = excess.limit(context.checkpointBytes() / 2);
        JournaledAsset.limitExcess(assets, allowed);
        excess.hold(Math.min(
                allowed, assets.stream().mapToLong(JournaledAsset::excessBytes).sum()));
    }

    ReplicaState.@Nullable Capture capture() {
        if (log.hasFailed()
                || log.position() < highestStored
                || members.values().stream().anyMatch(member -> member.copy.isInMidChange())
                || !repairs.allowsCheckpoint()) {
            return null;
        }
        List<FileStreamStore> stores =
                members.values().stream().map(Member::store).toList();
        newStores = 0;
        attached.commits().logAll();
        stores.forEach(store -> store.asset().logAll());
        log.propose();
        limitExcess(stores.stream().map(FileStreamStore::asset).toList());
        List<JournaledAsset.CheckpointWork> works = stores.stream()
                .filter(store -> store.asset().isDirty())
                .map(store -> store.asset().checkpoint(log.position()))
                .toList();
        Runnable repairsSaved = repairs.capture();
        List<Dropped> leftOut = List.copyOf(dropped);
        List<Long> former = leftOut.stream()
                .filter(Dropped::isFormerCopy)
                .map(each -> each.store.assetId())
                .toList();
        GroupNote note = new GroupNote(
                log.position(),
                fence,
                stores.stream()
                        .collect(Collectors.toMap(
                                FileStreamStore::assetId,
                                store -> store.inventoryCheck().take())),
                Map.of());
        return new ReplicaState.Capture(
                members.keySet().stream().map(String::valueOf).toList(),
                () -> Codec.encode(note),
                () -> {
                    write(works);
                    host.formerCopies().preserve(folders.directory(), former);
                },
                () -> {
                    works.forEach(JournaledAsset.CheckpointWork::done);
                    if (stores.stream().anyMatch(store -> store.asset().reclaimableBytes() > 0)) {
                        replica.requestLaterCheckpoint();
                    }
                    repairsSaved.run();
                    leftOut.forEach(each -> each.store.delete());
                    dropped.subList(0, leftOut.size()).clear();
                });
    }

    /** One store at a time unless it is urgent: the log's syncs wait behind those of the stores. Called in the background. */
    private void write(List<JournaledAsset.CheckpointWork> works) throws IOException {
        int next = 0;
        try {
            while (next < works.size() && !replica.isCheckpointUrgent()) {
                works.get(next++).write();
            }
        } finally { // the others may free the space that one has lacked
            SideBySide.run(
                    context.background(),
                    works.stream()
                            .skip(next)
                            .<SideBySide.Work>map(work -> work::write)
                            .toList());
        }
    }

    /** Maintains the stores of streams that do not run here: releases memory and evicts old message ids. */
    void tidy(long epochNanos) {
        cleanup.review();
        for (Member member : members.values()) {
            if (member.copy.entry() == null) {
                member.store.tick();
                forgetOldIds(member, epochNanos);
            }
        }
    }

    /** An id is evicted only when both this server's clock and the leader's agree: either may be wrong. */
    private static void forgetOldIds(Member member, long epochNanos) {
        MessageIdTable ids = member.store.ids();
        if (ids.size() > 1) {
            long before = Math.min(epochNanos, member.store.lastTimeNanos())
                    - member.copy.definition().config().duplicateWindowNanos();
            int outliving = ids.firstDateNanos() < before ? MessageIds.outlivingIn(member.store) : 0;
            while (ids.size() > outliving && ids.firstDateNanos() < before) {
                ids.removeFirst();
            }
        }
    }

    /** Stops all streams immediately; requests that wait for a commit fail with an error that asks for a retry. */
    void abandon() {
        log.abandon();
        attached.commits().fail(JetStreamError.CLUSTER_NOT_AVAILABLE.toError());
        members.values().forEach(member -> member.copy.close(false));
        attached.closeBacklogs();
    }

    CompletableFuture<Void> close() {
        isClosed = true;
        abandon();
        attached.detach();
        log.leaveBudgets();
        excess.hold(0);
        members.values().forEach(member -> lane.runSafely(member.store::close));
        dropped.forEach(each -> lane.runSafely(each.store::close));
        return CompletableFuture.allOf(
                        repairs.close(),
                        cleanup.running,
                        CompletableFuture.allOf(creating.toArray(CompletableFuture[]::new)))
                .exceptionally(failure -> null);
    }

    @Override
    public void durable(long position) {
        attached.commits().durable(position);
    }

    /** Only that stream stops, unless it has logged a partial change: then none of the batched entries may be committed. */
    @Override
    public void damaged(long asset, boolean isInGroup) {
        if (isInGroup) {
            log.abandon();
        }
        if (isOpen) {
            lane.execute(() -> {
                Member member = isClosed ? null : members.get(asset);
                if (member != null && isInGroup) {
                    replica.scrub(String.join("; ", member.store.newDamage()));
                } else if (member != null) {
                    repairs.review(member);
                }
            });
        }
    }

    @Override
    public void checkpointRequested() {
        replica.requestCheckpoint();
    }

    @Override
    public void caught(Throwable failure) {
        context.log().caught(failure);
    }

    @Override
    public void erased() {
        replica.eraseLog();
    }

    @Override
    public void failed(Throwable cause) {
        if (lane.isCurrent()) {
            attached.commits().fail(JetStreamError.CLUSTER_NOT_AVAILABLE.toError());
        }
        lane.execute(() -> {
            if (!isClosed) {
                replica.fail(cause);
            }
        });
    }

    /** Removes a group's exports that will never be imported. */
    private final class ExportCleanup {
        /** Whether the export of a store is being written; none begins once the store is present. */
        private final LongPredicate isBeingWritten;

        /** Removed at the next review: the log may still import a store that it is about to drop. */
        private Set<Long> obsolete = Set.of();

        private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

        ExportCleanup(LongPredicate isBeingWritten) {
            this.isBeingWritten = isBeingWritten;
        }

        /** Called every few seconds; failed removals are retried then. */
        void review() {
            if (running.isDone()) {
                running = context.read(lane, folders.imports()::numbers)
                        .thenCompose(this::discardNeedless)
                        .exceptionally(failure -> null);
            }
        }

        private CompletableFuture<Void> discardNeedless(Set<Long> numbers) {
            Set<Long> before = obsolete;
            obsolete = numbers.stream().filter(host::isObsolete).collect(Collectors.toSet());
            List<Long> needless = numbers.stream()
                    .filter(number -> before.contains(number) || members.containsKey(number))
                    .filter(number -> !isBeingWritten.test(number))
                    .toList();
            return needless.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : context.write(lane, () -> {
                        for (long number : needless) {
                            folders.imports().discard(number);
                        }
                    });
        }
    }
}
