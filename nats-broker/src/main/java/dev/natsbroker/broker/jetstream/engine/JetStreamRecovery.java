package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.disk.KeptJournal;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.engine.disk.UnreadableStream;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.DeletionEntry;
import dev.natsbroker.broker.jetstream.journal.JournalLoss;
import dev.natsbroker.broker.jetstream.journal.LogRecovery;
import dev.natsbroker.broker.jetstream.journal.RecoveryReport;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.StoreAsset;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerStates;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Recovers stores: opens each stream as its last checkpoint left it, applies what the logs hold after that, and makes the result durable. Runs
 * once, on one thread, before the lanes own the streams: at the start of the server for all streams, later for those of a failed journal.
 *
 * <p>A stream that cannot be read is reported and left as it is; the others are served. Its entries go to the {@link KeptJournal},
 * as do those of a stream that is missing.
 */
final class JetStreamRecovery {
    /** A recovered stream and its lane. */
    record Recovered(Path directory, FileStreamStore store, StreamDefinition definition, LaneResources lane) {
        /** The journal may hold a later configuration. */
        Recovered withReplayedDefinition() {
            return new Recovered(directory, store, StreamDefinition.fromBytes(store.meta()), lane);
        }

        void endReplay(JournalLoss loss) {
            store.asset()
                    .endReplay(
                            loss.lacksItsEnd(),
                            loss.unknownBytes(),
                            definition.config().mirror() != null);
        }
    }

    private final StoreRoot root;
    private final LogRecovery logs;
    private final LaneStores stores;
    private final Executor workers;
    private final ServerLog log;
    private final Queue<Recovered> opened = new ConcurrentLinkedQueue<>();
    private final Queue<UnreadableStream> unreadable = new ConcurrentLinkedQueue<>();
    private List<Recovered> recovered = List.of();
    private long startPosition;

    JetStreamRecovery(JetStreamSetup setup, StoreRoot root, LogRecovery logs, LaneStores stores) {
        this.root = root;
        this.logs = logs;
        this.stores = stores;
        this.workers = setup.storage().background();
        this.log = setup.log();
    }

    /**
     * Recovers all readable streams.
     *
     * @throws IOException if the disk fails, or the journal is of another version: then nothing was changed
     */
    void run(KeptJournal kept) throws IOException {
        boolean logsAreWhole = logs.scan();
        kept.load();
        root.unreachable().forEach(this::leaveOut);
        Set<Long> deleted = root.deletedAssets();
        openAll(logsAreWhole, kept);
        Map<Long, JournalLoss> keptLosses = kept.replay(assets());
        RecoveryReport report = logs.replay(assets()::get);
        JournalLoss loss = lossOf(logsAreWhole, 0);
        endReplay(report, asset -> keptLosses.getOrDefault(asset, loss));

        Set<Long> missing = DeletionEntry.undeleted(report.skippedAssets().keySet());
        missing.removeAll(deleted);
        kept.keep(missing, logs.startPosition(), loss);
        finish();
        kept.finish();
    }

    /**
     * Recovers the streams of a lane whose log has failed at {@code position}: all of them or none.
     *
     * @param acknowledged the position up to which clients have had their responses
     * @return their stores, by directory
     */
    Map<Path, FileStreamStore> runAgain(LaneResources lane, List<Path> directories, long position, long acknowledged)
            throws IOException {
        try {
            boolean logsAreWhole = logs.scan();
            for (Path directory : directories) {
                opened.add(read(directory, lane, logsAreWhole));
            }
            RecoveryReport report = logs.replay(assets()::get);
            JournalLoss loss = lossOf(logsAreWhole, acknowledged);
            endReplay(report, any -> loss);
            logs.startBehind(position);
            finish();
        } catch (IOException | RuntimeException | Error e) {
            opened.forEach(each -> each.store().abandon());
            throw e;
        }
        return recovered.stream().collect(Collectors.toMap(Recovered::directory, Recovered::store));
    }

    private Map<Long, StoreAsset> assets() {
        Map<Long, StoreAsset> byAsset = new HashMap<>();
        opened.forEach(each -> byAsset.put(each.store().assetId(), each.store().asset()));
        return byAsset;
    }

    /** Finds and reports what the replayed logs lack. */
    private JournalLoss lossOf(boolean logsAreWhole, long acknowledged) {
        boolean isMissing = logs.isMissing();
        boolean isShort = logs.endsBefore(acknowledged);
        if (isShort) {
            String text =
                    "JetStream: the disk has lost changes that were acknowledged before their sync, as a sync_interval"
                            + " allows. The sequences of the streams skip ahead, so that none is used twice";
            log.refused(Level.ERROR, RefusalCause.STORE_FAILED.of(text));
        }
        if (isMissing && !(opened.isEmpty() && unreadable.isEmpty())) {
            log.error(
                    "JetStream: the journal in " + root.journal()
                            + " is missing, but there are streams: everything written to them"
                            + " since their last checkpoint is lost. If you have it, stop the server now and restore the whole store");
        }
        return new JournalLoss(!logsAreWhole, isMissing || isShort || logs.lacksItsEnd(), logs.unknownBytes());
    }

    private void endReplay(RecoveryReport report, LongFunction<JournalLoss> lossOfAsset) {
        recovered = opened.stream().map(Recovered::withReplayedDefinition).toList();
        recovered.forEach(each -> each.endReplay(lossOfAsset.apply(each.store().assetId())));
        recovered.forEach(each -> logs.startBehind(each.store().asset().highestPosition()));
        report(report);
    }

    private void finish() throws IOException {
        logs.finish(recovered.stream().map(each -> each.store().asset()).toList(), workers);
        startPosition = logs.startPosition();
    }

    private void openAll(boolean logsAreWhole, KeptJournal kept) throws IOException {
        Map<Path, LaneResources> directories = new LinkedHashMap<>();
        for (Path directory : root.streams()) {
            LaneResources lane = stores.leastLoaded();
            lane.streams().incrementAndGet();
            directories.put(directory, lane);
        }
        List<CompletableFuture<?>> opening = new ArrayList<>();
        directories.forEach((directory, lane) ->
                opening.add(CompletableFuture.runAsync(() -> open(directory, lane, logsAreWhole, kept), workers)));
        try {
            opening.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private void open(Path directory, LaneResources lane, boolean logsAreWhole, KeptJournal kept) {
        try {
            opened.add(read(directory, lane, logsAreWhole && !kept.isDamagedFor(directory)));
        } catch (UnreadableStoreException | GoJsonException e) {
            lane.streams().decrementAndGet();
            leaveOut(UnreadableStream.in(directory, String.valueOf(e.getMessage())));
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private Recovered read(Path directory, LaneResources lane, boolean logsAreWhole) throws IOException {
        FileStreamStore store = FileStreamStore.open(
                stores.fileContext(lane.local().commands()), directory, ConsumerStates.USUAL, logsAreWhole);
        return new Recovered(directory, store, StreamDefinition.fromBytes(store.meta()), lane);
    }

    private void leaveOut(UnreadableStream stream) {
        unreadable.add(stream);
        log.error("JetStream: cannot read the stream in " + stream.directory() + ", it is left as it is: "
                + stream.problem());
        log.refused(
                Level.DEBUG,
                RefusalCause.NOT_LOADED
                        .of("The stream cannot be read")
                        .in(stream.account())
                        .ofStream(stream.name()));
    }

    private void report(RecoveryReport report) {
        for (RecoveryReport.Damage damage : report.damages()) {
            log.error("JetStream: " + damage.description());
        }
        report.mended().forEach(line -> log.warn("JetStream: nothing is lost, but: " + line));
        report.foreignFiles().forEach(file -> log.warn("JetStream: " + file + " is not a journal file, ignored"));
        if (report.tornBlocks() > 0 || report.cutBytes() > 0) {
            log.info("JetStream: truncated the journal's torn end (" + report.tornBlocks() + " blocks, "
                    + report.cutBytes() + " bytes)");
        }
        for (Recovered stream : recovered) {
            FileStorage.reportDamage(log, stream.definition().account(), stream.store());
        }
    }

    /** The recovered streams. */
    List<Recovered> recovered() {
        return recovered;
    }

    /** The streams that could not be read. */
    List<UnreadableStream> unreadable() {
        return List.copyOf(unreadable);
    }

    /** Where the logs start. */
    long startPosition() {
        return startPosition;
    }
}
