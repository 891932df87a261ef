package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexes;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.util.function.BooleanSupplier;

/** The parts of a file store that hold, read and change its messages. Owned by the stream's lane. */
public record FileMessages(
        Segments segments,
        BlobLinks links,
        SegmentSuffix suffix,
        MessageTotals totals,
        SubjectCatalog subjects,
        PayloadCompression compression,
        SegmentReader reader,
        SegmentWriter writer,
        FilterScan scan,
        SubjectSearch search,
        MessageReading reading,
        MessageRemoval removal,
        MessageChanges changes,
        LoggedChanges logged,
        LoggedPurges purges,
        SegmentCapture capture) {

    /**
     * Wires the parts of a store without messages.
     *
     * @param journalIsWhole whether the journal has every entry since the last checkpoint
     * @param compressesSegments whether sealed segments are to be compressed now
     */
    public static FileMessages of(
            StoreContext context,
            FileStoreOptions options,
            DiskIndexes indexes,
            ProducerTable producers,
            boolean journalIsWhole,
            BooleanSupplier compressesSegments) {
        Segments segments = new Segments(context, options.indexBytesMax(), indexes.memory());
        MessageTotals totals = new MessageTotals(segments);
        ChainSearch chains = new ChainSearch(segments);
        FilterScan scan = new FilterScan(segments);
        SubjectCatalog subjects = new SubjectCatalog(context, new SegmentMessages(segments, chains), indexes);
        SubjectSearch search = new SubjectSearch(subjects, segments, totals, chains, scan);

        PayloadCompression compression = new PayloadCompression();
        MessageLocator locator = new MessageLocator(context, segments);
        Tail tail = new Tail(options.tailBytes());
        SegmentReader reader = new SegmentReader(new RecordCodec(), segments, locator, context.asset(), tail);
        BlobLinks links = new BlobLinks(context, segments);
        SegmentWriter writer =
                new SegmentWriter(context, options.segmentBytes(), segments, tail, links, reader, totals);
        MessageRemoval removal = new MessageRemoval(context, subjects, segments, writer, totals, locator);
        MessageChanges changes = new MessageChanges(context, subjects, segments, writer, totals, search, removal);
        return new FileMessages(
                segments,
                links,
                new SegmentSuffix(context, !journalIsWhole),
                totals,
                subjects,
                compression,
                reader,
                writer,
                scan,
                search,
                new MessageReading(context, locator, segments, reader, compression, totals, removal),
                removal,
                changes,
                new LoggedChanges(context, segments, writer, compression, totals, changes, removal, producers),
                new LoggedPurges(context, subjects, segments, writer, totals, search, changes, producers),
                new SegmentCapture(
                        context,
                        options,
                        indexes.memory(),
                        segments,
                        links,
                        reader,
                        writer,
                        totals,
                        removal,
                        compressesSegments));
    }

    /** Writes what is buffered, and releases memory. */
    public void release() {
        writer.flushIfPossible();
        reader.release();
        compression.release();
        scan.release();
        segments.releaseAll();
        writer.release();
        links.release();
    }
}
