package dev.natsbroker.broker.jetstream.store.file.format;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The data that a stream replica lacks, because it was damaged or has skipped part of the log. It is part of the store's checkpoint, so that a
 * repair resumes after a restart. Owned by the stream's lane, except where noted.
 *
 * <pre>
 *   | erases u8 | one {@link SequenceSet} for each {@link RepairPart} |          empty if nothing is missing
 * </pre>
 */
public final class MissingData {
    /** The end of an unbounded range. */
    public static final long ALL = Long.MAX_VALUE - 1;

    private final Map<RepairPart, SequenceSet> parts = new EnumMap<>(RepairPart.class);
    private volatile boolean isEmpty = true;
    private volatile long messages;
    private long revision;

    private boolean erases;

    /** Whether nothing is missing. Callable from any thread. */
    public boolean isEmpty() {
        return isEmpty;
    }

    /** An upper bound of the number of missing messages. Callable from any thread. */
    public long messages() {
        return messages;
    }

    /** A counter that changes with each modification. */
    public long revision() {
        return revision;
    }

    public boolean lacks(RepairPart part) {
        return !isEmpty && parts.containsKey(part);
    }

    public boolean lacks(RepairPart part, long number) {
        return lacks(part) && of(part).contains(number);
    }

    /** The missing numbers of a part; read-only. */
    public SequenceSet of(RepairPart part) {
        return Objects.requireNonNullElseGet(parts.get(part), SequenceSet::new);
    }

    /** Marks a range as missing; returns how many of its numbers are new. */
    public long add(RepairPart part, long from, long to) {
        return changed(
                part, parts.computeIfAbsent(part, any -> new SequenceSet()).add(Math.max(1, from), to));
    }

    public void remove(RepairPart part, long from, long to) {
        if (lacks(part)) {
            changed(part, of(part).remove(from, to));
        }
    }

    private long changed(RepairPart part, long count) {
        if (of(part).count() == 0) {
            parts.remove(part);
        }
        revision += count > 0 ? 1 : 0;
        if (part == RepairPart.MESSAGES) {
            messages = of(part).count();
        }
        isEmpty = parts.isEmpty();
        erases &= !isEmpty;
        return count;
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (!isEmpty) {
            bytes.write(erases ? 1 : 0);
            for (RepairPart part : RepairPart.values()) {
                bytes.writeBytes(of(part).encode());
            }
        }
        return bytes.toByteArray();
    }

    /** Adds the output of {@link #encode}. */
    public void load(byte[] encoded) {
        if (encoded.length > 0) {
            ByteBuffer bytes = Bytes.wrap(encoded).position(1);
            for (RepairPart part : RepairPart.values()) {
                SequenceSet.decode(bytes).forEach((from, to) -> add(part, from, to));
            }
            if (bytes.hasRemaining()) {
                throw new IllegalArgumentException(bytes.remaining() + " bytes follow the last list of sequences");
            }
            erases = encoded[0] != 0;
        }
    }

    /** Whether {@link #load} can read these bytes. */
    static boolean isWellFormed(byte[] encoded) {
        try {
            new MissingData().load(encoded);
            return true;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return false;
        }
    }

    /** A description for the operator. */
    @Override
    public String toString() {
        return parts.entrySet().stream()
                .map(each -> describe(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String describe(RepairPart part, SequenceSet numbers) {
        return switch (part) {
            case DESCRIPTION -> "its configuration";
            case CONSUMERS -> numbers.count() + " of its consumers";
            case IDS -> "message ids";
            case DELETIONS -> "deletions";
            case MESSAGES -> numbers.count() + " of its messages, from sequence " + numbers.next(1) + " on";
        };
    }

    /** Whether some of the missed deletions erased their messages. It is unknown which, so a repair erases all. */
    public boolean erases() {
        return erases;
    }

    public void markErases() {
        erases = true;
    }
}
