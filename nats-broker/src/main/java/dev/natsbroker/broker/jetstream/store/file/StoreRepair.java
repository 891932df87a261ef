package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the replica of a stream from other replicas, and serves their repair requests. The store keeps applying the log meanwhile; the
 * missing data is older than that. Nothing here is logged. Owned by the stream's lane, except where noted.
 */
public final class StoreRepair {
    /** Applies the responses to one request. No checkpoint of the store may run from its beginning to its end. */
    public interface Work {
        /** Called in the background; after a failure the store is unchanged. */
        default void write() throws IOException {}

        /** Called on the lane afterwards. */
        void done();
    }

    private static final int CONSUMER_ITEMS = 4;

    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final RepairSource source;
    private final MessageRepair messageRepair;
    private final HeldEntries held;

    StoreRepair(StoreContext context, FileMessages messages, FileMetadata metadata, HeldEntries held) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
        this.source = new RepairSource(context, messages, metadata);
        this.messageRepair = new MessageRepair(context, messages);
        this.held = held;
    }

    /** An upper bound of the number of missing messages; callable from any thread. */
    public long missingMessages() {
        return context.missing().messages();
    }

    /** What is missing, for the operator. */
    public String describe() {
        return context.missing().toString();
    }

    /** A counter that changes whenever the set of missing data does. */
    public long revision() {
        return context.missing().revision();
    }

    /** Reads all messages to detect damage. Blocks on disk I/O. */
    public void scrub() {
        source.scrub();
    }

    /** The response to another replica; the store has applied the log up to {@code position}. */
    public RepairPage answer(RepairRequest request, long position) {
        return source.answer(request, position);
    }

    /**
     * Builds the request for the first missing range at or after a number of a part, or in a later part; null if there is none. The other
     * replica must have applied all of the log that this one has now. {@link #begin} or {@link #cancel} must follow.
     */
    public @Nullable RepairRequest request(RepairPart first, long from, int bytesMax) {
        for (RepairPart part : EnumSet.range(first, RepairPart.MESSAGES)) {
            SequenceSet numbers = context.missing().of(part);
            long next = numbers.next(part == first ? from : 1);
            // Ids are stored in sequence order, so none can be skipped.
            if (next != 0 && (part != RepairPart.IDS || next == numbers.next(1))) {
                held.await(part);
                return new RepairRequest(part, next, numbers.endOf(next), bytesMax);
            }
        }
        return null;
    }

    /** Ends the last request, which gets no further response. */
    public void cancel() {
        held.await(null);
    }

    /** Starts applying consecutive pages from the beginning of a request, once the store has applied the log up to their position. */
    public Work begin(RepairRequest request, List<RepairPage> pages) {
        context.progress().markDirty();
        if (request.part().compareTo(RepairPart.DELETIONS) < 0) {
            return () -> take(request, pages);
        }
        MessageRepair.Batch batch = messageRepair.plan(pages);
        return new Work() {
            @Override
            public void write() throws IOException {
                batch.write();
            }

            @Override
            public void done() {
                messages.capture().forget(messageRepair.install(batch, request.from(), pages));
                // Further pages of the request may be on their way, so the entries stay held until it is canceled.
                held.repeat(
                        0,
                        (type, bytes, offset, length, position) ->
                                messages.changes().replay(type, bytes, offset, length, false));
            }
        };
    }

    private void take(RepairRequest request, List<RepairPage> pages) {
        long from = request.from();
        for (RepairPage page : pages) {
            switch (request.part()) {
                case DESCRIPTION -> takeDescription(page);
                case CONSUMERS -> takeConsumers(from, page);
                default -> takeIds(from, page);
            }
            from = page.end() + 1;
        }
        held.release(pages.get(0).position(), this::applyAgain);
    }

    /** Reapplies an entry; each part skips what it already has, or still lacks. */
    private void applyAgain(byte type, byte[] bytes, int offset, int length, long position) {
        switch (type) {
            case JournalEntries.STREAM_UPDATE -> metadata.description().update(bytes, position);
            case JournalEntries.CONSUMER_UPDATE, JournalEntries.CONSUMER_EFFECT ->
                metadata.consumers().replay(type, bytes, offset, length, position);
            case JournalEntries.PRODUCERS -> metadata.producers().replay(bytes, offset, length);
            default -> metadata.extras().replay(type, bytes, offset, length);
        }
    }

    private void takeDescription(RepairPage page) {
        if (page.unknown.count() == 0) {
            metadata.description().replace(page.items.get(0), page.position());
            metadata.extras().take(page.items.get(1));
            metadata.producers().table().restore(page.items.get(2));
            context.missing().remove(RepairPart.DESCRIPTION, 1, 1);
        }
    }

    private void takeConsumers(long from, RepairPage page) {
        SequenceSet known = new SequenceSet();
        context.missing().of(RepairPart.CONSUMERS).forEach(from, page.end(), known::add);
        page.unknown.forEach(known::remove);
        metadata.consumers().dropIf(known::contains);
        for (int i = 0; i < page.items.size(); i += CONSUMER_ITEMS) {
            int id = Bytes.getInt(page.items.get(i), 0);
            if (known.contains(id)) {
                String name = new String(page.items.get(i + 1), StandardCharsets.UTF_8);
                metadata.consumers()
                        .restore(new ConsumerFile(
                                id, page.position(), name, page.items.get(i + 2), page.items.get(i + 3)));
            }
        }
        known.forEach((first, last) -> context.missing().remove(RepairPart.CONSUMERS, first, last));
    }

    private void takeIds(long from, RepairPage page) {
        if (page.unknown.count() == 0 && context.missing().of(RepairPart.IDS).next(1) == from) {
            forgetIdsIfAllAreMissing();
            int at = 2 * Long.BYTES;
            page.items.forEach(item -> metadata.extras()
                    .ids()
                    .replay(item, at, item.length - at, Bytes.getLong(item, 0), Bytes.getLong(item, Long.BYTES)));
            context.missing().remove(RepairPart.IDS, from, page.end());
        }
    }

    /** A store that finds a damaged file of ids while it is open keeps the others until now. */
    private void forgetIdsIfAllAreMissing() {
        if (context.missing().lacks(RepairPart.IDS, 1)) {
            metadata.extras().ids().forgetAll();
        }
    }

    /**
     * Abandons the repair because no replica has the missing data: messages are lost, and consumers continue from their local state. Returns
     * whether anything is certainly lost.
     */
    public boolean giveUp() {
        boolean isLoss = Arrays.stream(RepairPart.values())
                .anyMatch(part ->
                        part != RepairPart.DELETIONS && context.missing().lacks(part));
        messageRepair.giveUp(1, MissingData.ALL);
        if (context.missing().lacks(RepairPart.DESCRIPTION)) {
            metadata.producers().forgetAll();
        }
        if (context.missing().lacks(RepairPart.IDS)) {
            forgetIdsIfAllAreMissing();
            metadata.extras().ids().readAgain();
        }
        for (RepairPart part : RepairPart.values()) {
            context.missing().remove(part, 1, MissingData.ALL);
        }
        context.progress().markDirty();
        return isLoss;
    }
}
