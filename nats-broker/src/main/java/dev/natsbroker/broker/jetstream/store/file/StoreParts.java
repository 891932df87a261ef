package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.ids.StoredIds;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexes;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerStates;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamExtras;
import dev.natsbroker.broker.jetstream.store.file.segment.ChainSearch;
import dev.natsbroker.broker.jetstream.store.file.segment.FilterScan;
import dev.natsbroker.broker.jetstream.store.file.segment.LoggedChanges;
import dev.natsbroker.broker.jetstream.store.file.segment.LoggedPurges;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageChanges;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageLocator;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageReading;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageRemoval;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageTotals;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentCapture;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentLosses;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentMessages;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentPatches;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentReader;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentSuffix;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentWriter;
import dev.natsbroker.broker.jetstream.store.file.segment.Segments;
import dev.natsbroker.broker.jetstream.store.file.segment.StoreRecovery;
import dev.natsbroker.broker.jetstream.store.file.segment.SubjectSearch;
import dev.natsbroker.broker.jetstream.store.file.segment.Tail;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Wires the parts of a {@link FileStreamStore}, its only user. Each part owns its state and gets its collaborators by name. */
final class StoreParts {
    /** Completes when an index of the store moves to disk. */
    final CompletableFuture<Void> large = new CompletableFuture<>();

    final PayloadCompression compression = new PayloadCompression();
    final MissingData missing = new MissingData();
    final StoreContext context;
    final StreamDescription description;
    final StoreProgress progress;
    final DamageLog damage;
    final SegmentReader reader;
    final StoreHealth health;
    final JournalEntries entries;
    final Segments segments;
    final MessageTotals totals;
    final SubjectCatalog subjects;
    final SegmentWriter writer;
    final StoreLifecycle lifecycle;
    final SubjectSearch search;
    final MessageRemoval removal;
    final MessageReading reading;
    final LoggedChanges logged;
    final LoggedPurges purges;
    final Consumers consumers;
    final StreamExtras extras;
    final StoreAsset asset;
    final StreamReplay replay;
    private final MessageChanges changes;
    private final HeldEntries held;
    private final SegmentCapture segmentCapture;
    private final SegmentSuffix rest;
    private final Executor background;

    /** @param journalIsWhole whether the journal has every entry since the last checkpoint */
    StoreParts(
            FileStoreContext shared,
            StreamFiles files,
            StreamDescription description,
            ConsumerStates states,
            boolean journalIsWhole) {
        FileStoreOptions options = shared.options();
        this.description = description;
        background = shared.background();
        context = new StoreContext(
                shared.disk(), shared.log(), files, description.get().asset());
        progress = new StoreProgress(description.get().position());
        damage = new DamageLog(context.hasReplicas() ? missing : null);
        rest = new SegmentSuffix(context, !journalIsWhole);
        health = new StoreHealth(context);
        entries = new JournalEntries(context, progress);
        segments = new Segments(context, health, damage, options.indexBytesMax());
        large.thenRun(segments::markLarge);
        totals = new MessageTotals(segments);
        DiskIndexes indexes = new DiskIndexes(shared.disk(), shared.memory(), background, () -> large.complete(null));
        ChainSearch chains = new ChainSearch(segments);
        FilterScan scan = new FilterScan(segments);
        subjects =
                new SubjectCatalog(context, health, progress, damage, new SegmentMessages(segments, chains), indexes);
        StoredIds ids = new StoredIds(context, health, progress, damage, indexes);
        MessageLocator locator = new MessageLocator(context, segments);
        Tail tail = new Tail(options.tailBytes());
        reader = new SegmentReader(new RecordCodec(), segments, locator, context.asset(), tail);
        writer = new SegmentWriter(context, options.segmentBytes(), health, segments, tail, reader, totals, progress);
        lifecycle = new StoreLifecycle(
                context, background, health, segments, subjects, ids, scan, reader, writer, compression);
        search = new SubjectSearch(subjects, segments, totals, chains, scan);
        removal = new MessageRemoval(context, subjects, segments, writer, totals, progress, damage, locator);
        changes = new MessageChanges(subjects, segments, writer, totals, progress, damage, search, removal);
        reading = new MessageReading(locator, segments, reader, compression, totals, missing, removal);
        logged = new LoggedChanges(
                context, health, entries, segments, writer, compression, totals, progress, changes, removal);
        purges = new LoggedPurges(health, entries, subjects, segments, writer, totals, progress, search, changes);
        consumers = new Consumers(context, health, entries, progress, damage, missing, states);
        extras = new StreamExtras(context, health, entries, progress, damage, missing, ids);
        segmentCapture = new SegmentCapture(
                context, options.compactionsMax(), segments, reader, writer, totals, progress, damage, removal);
        CheckpointCapture checkpoints = new CheckpointCapture(
                context,
                health,
                totals,
                progress,
                damage,
                missing,
                segmentCapture,
                subjects,
                description,
                consumers,
                extras);
        held = new HeldEntries(progress, missing);
        replay = new StreamReplay(totals, progress, damage, changes, description, consumers, extras, held, rest);
        asset = new StoreAsset(context, health, progress, consumers, segmentCapture, checkpoints, replay);
    }

    /** The parts for an existing directory, of which only the description is read. */
    static StoreParts describedIn(
            FileStoreContext shared, Path directory, ConsumerStates states, boolean journalIsWhole) throws IOException {
        StreamFiles files = new StreamFiles(directory);
        return new StoreParts(shared, files, StreamDescription.read(shared.disk(), files), states, journalIsWhole);
    }

    StoreLoading loading() {
        SegmentLosses losses = new SegmentLosses(context, segments, totals, progress, damage, missing);
        StoreRecovery recovery =
                new StoreRecovery(context, segments, writer, totals, progress, damage, losses, rest, subjects);
        return new StoreLoading(
                context,
                totals,
                progress,
                damage,
                missing,
                recovery,
                replay,
                inventoryCheck(),
                description,
                consumers,
                extras);
    }

    InventoryCheck inventoryCheck() {
        return new InventoryCheck(context, segments, writer, totals, progress, damage, missing, consumers, extras);
    }

    StoreExport export() {
        return new StoreExport(
                context,
                background,
                segments,
                subjects,
                writer,
                totals,
                progress,
                damage,
                inventoryCheck(),
                description,
                consumers,
                extras);
    }

    StoreRepair repair() {
        RepairSource source =
                new RepairSource(segments, totals, damage, missing, reading, description, consumers, extras);
        SegmentPatches patches =
                new SegmentPatches(context, subjects, segments, reader, writer, totals, progress, missing, removal);
        MessageRepair messageRepair =
                new MessageRepair(segments, writer, totals, damage, missing, changes, removal, patches);
        return new StoreRepair(
                progress,
                missing,
                source,
                messageRepair,
                held,
                changes,
                segmentCapture,
                description,
                consumers,
                extras);
    }
}
