package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Observes the log on behalf of an incomplete store. Deletions reduce what is missing. While a repair request is pending, the entries that
 * concern it are held, to be reapplied after the response. Owned by the stream's lane.
 */
final class HeldEntries {
    private record Entry(byte type, byte[] bytes, long position) {}

    private static final int PURGE_FILTER_AT = 16;

    private final StoreContext context;
    private final List<Entry> held = new ArrayList<>();
    private @Nullable RepairPart awaited;

    HeldEntries(StoreContext context) {
        this.context = context;
    }

    /** Starts holding the entries that concern a part; null for none. */
    void await(@Nullable RepairPart part) {
        awaited = part;
        held.clear();
    }

    /** Observes an entry before it is applied. */
    void observe(byte type, byte[] bytes, int offset, int length, long position) {
        if (!context.missing().isEmpty()) {
            observeIncomplete(type, bytes, offset, length, position);
        }
    }

    private void observeIncomplete(byte type, byte[] bytes, int offset, int length, long position) {
        context.progress().markDirty();
        if (type == JournalEntries.REMOVE) {
            if (bytes[offset + Long.BYTES] != 0) {
                context.missing().markErases();
            }
            context.missing().remove(RepairPart.MESSAGES, Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset));
        } else if (type == JournalEntries.CONSUMER_DELETE) {
            context.missing().remove(RepairPart.CONSUMERS, Bytes.getInt(bytes, offset), Bytes.getInt(bytes, offset));
        } else if (type == JournalEntries.PURGE && purgesAll(bytes, offset, length)) {
            context.missing().remove(RepairPart.MESSAGES, 1, Bytes.getLong(bytes, offset) - 1);
        } else if (awaited != null && awaited == partOf(type)) {
            int end = type == JournalEntries.APPEND ? RecordCodec.payloadAt(bytes, offset) : offset + length;
            held.add(new Entry(type, Arrays.copyOfRange(bytes, offset, end), position));
        }
    }

    private static boolean purgesAll(byte[] bytes, int offset, int length) {
        return SubjectFilter.of(Arrays.copyOfRange(bytes, offset + PURGE_FILTER_AT, offset + length))
                .isAll();
    }

    private static @Nullable RepairPart partOf(byte type) {
        return switch (type) {
            case JournalEntries.STREAM_UPDATE, JournalEntries.NOTE, JournalEntries.PRODUCERS -> RepairPart.DESCRIPTION;
            case JournalEntries.CONSUMER_UPDATE, JournalEntries.CONSUMER_EFFECT -> RepairPart.CONSUMERS;
            case JournalEntries.APPEND, JournalEntries.MESSAGE_ID -> RepairPart.IDS;
            case JournalEntries.PURGE -> RepairPart.MESSAGES;
            default -> null;
        };
    }

    /** Passes on the entries after {@code position}, and stops holding. Messages retain only their subject and headers. */
    void release(long position, GroupReplay.Target target) {
        repeat(position, target);
        await(null);
    }

    /** Like {@link #release}, but keeps holding. */
    void repeat(long position, GroupReplay.Target target) {
        for (Entry entry : List.copyOf(held)) {
            if (entry.position > position) {
                target.entry(entry.type, entry.bytes, 0, entry.bytes.length, entry.position);
            }
        }
    }
}
