package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serves another replica's {@link RepairRequest} with the data of this replica, and lists what is missing here too. Owned by the stream's lane. */
record RepairSource(StoreContext context, FileMessages messages, FileMetadata metadata) {
    /** Limited so that the deletions of one page block neither lane. */
    private static final int GAPS_MAX = 8 << 10;

    private static final int GAP_BYTES = 4;

    private static final int IDS_AT_ONCE = 256;

    /** The response to another replica; the store has applied the log up to {@code position}. */
    RepairPage answer(RepairRequest request, long position) {
        Answer answer = new Answer(request);
        long end = switch (request.part()) {
            case DESCRIPTION ->
                answer.addDescription(
                        metadata.description().get().meta(),
                        metadata.extras().note(),
                        metadata.producers().table().snapshot());
            case CONSUMERS -> answer.addConsumers();
            case IDS -> answer.addIds(metadata.extras().ids());
            case DELETIONS, MESSAGES -> answer.addMessages();
        };
        return answer.page(position, end);
    }

    /** Reads all messages, so that any damage is found. Blocks on disk I/O. */
    void scrub() {
        for (long next = messages.segments().nextLive(1);
                next != 0;
                next = messages.segments().nextLive(next + 1)) {
            messages.reading().copyOfRecord(next);
        }
    }

    private final class Answer {

        private final RepairRequest request;
        private final SequenceSet deleted = new SequenceSet();
        private final SequenceSet unknown = new SequenceSet();
        private final SequenceSet lost = new SequenceSet();
        private final List<byte[]> items = new ArrayList<>();
        private long bytes;
        private int gaps;

        Answer(RepairRequest request) {
            this.request = request;
        }

        /** @param end the result of one of the other methods */
        RepairPage page(long position, long end) {
            context.missing().of(request.part()).forEach(request.from(), end, unknown::add);
            deleted.forEach(unknown::remove);
            return new RepairPage(position, end, deleted, unknown, lost, items);
        }

        private void add(byte[] item) {
            items.add(item);
            bytes += item.length;
        }

        private boolean hasSpace() {
            return bytes + (long) gaps * GAP_BYTES < Math.max(1, request.bytesMax()) && gaps < GAPS_MAX;
        }

        long addDescription(byte[] meta, byte[] note, byte[] producers) {
            add(meta);
            add(note);
            add(producers);
            return request.to();
        }

        long addConsumers() {
            metadata.consumers().logAll();
            for (Consumers.Entry entry : metadata.consumers().between(request.from(), request.to())) {
                if (!context.missing().lacks(RepairPart.CONSUMERS, entry.id())) {
                    ConsumerFile file = entry.transfer();
                    add(Bytes.wrap(new byte[Integer.BYTES]).putInt(file.id()).array());
                    add(file.name().getBytes(StandardCharsets.UTF_8));
                    add(file.meta());
                    add(file.snapshot());
                }
                if (!hasSpace()) {
                    return entry.id();
                }
            }
            return request.to();
        }

        long addIds(MessageIdTable ids) {
            long next = request.from();
            while (next != 0 && hasSpace()) {
                next = ids.forEach(
                        next,
                        IDS_AT_ONCE,
                        (sequence, date, id, offset, length) -> add(Bytes.wrap(new byte[2 * Long.BYTES + length])
                                .putLong(sequence)
                                .putLong(date)
                                .put(id, offset, length)
                                .array()));
            }
            return next != 0 ? next - 1 : request.to();
        }

        /** Adds the gaps, and the records if they are requested. */
        long addMessages() {
            long next = request.from();
            while (next <= request.to() && hasSpace()) {
                long live = messages.segments().nextLive(next);
                if (live != next) {
                    long end = live == 0 ? request.to() : Math.min(live - 1, request.to());
                    deleted.add(next, end);
                    gaps++;
                    next = end + 1;
                } else if (request.part() == RepairPart.MESSAGES) {
                    Optional.ofNullable(messages.reading().copyOfRecord(next++)).ifPresent(this::add);
                } else {
                    next = messages.segments().nextGap(live);
                }
            }
            long end = Math.min(next - 1, request.to());
            sortOut(end);
            if (request.part() == RepairPart.MESSAGES && lost.count() > 0) {
                context.damage().subjects().between(SubjectFilter.ALL, request.from(), end).stream()
                        .filter(each -> lost.contains(each.sequence()))
                        .forEach(each -> add(MessageRepair.recordOf(each)));
            }
            return end;
        }

        /** Classifies the gaps: a gap is a deletion only if this replica has seen the deletion. */
        private void sortOut(long end) {
            context.missing().of(RepairPart.MESSAGES).forEach(request.from(), end, unknown::add);
            unknown.add(Math.max(request.from(), messages.totals().last() + 1), end);
            context.damage().sequences().forEach(request.from(), end, lost::add);
            unknown.forEach(deleted::remove);
            lost.forEach(deleted::remove);
            context.missing().of(RepairPart.DELETIONS).forEach(request.from(), end, unknown::add);
        }
    }
}
