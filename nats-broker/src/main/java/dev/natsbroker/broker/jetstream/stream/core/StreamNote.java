package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.MetadataStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The sections of the {@linkplain MetadataStore#note note} of a store. Used on the lane.
 *
 * <pre>
 *   note    | {@linkplain ClockSteps step} ... | piece ... |
 *   piece   | 2^63 - 1 | 16 bytes of the sources' text, padded with zeros |
 *           | 2^63 - 2 | the same for the batches' text |
 *           | 2^63 - 3 | the same for the original's text |
 *           | 2^63 - 4 | the same for the dead letters' text |
 * </pre>
 *
 * Older versions read an unknown piece as a clock step of lost messages, and ignore it.
 *
 * @param clock the steps of the wall clock
 * @param sources the positions of the sources, or the identity of a mirror's origin
 * @param batches the progress of the open fast batches
 * @param original when the stream from which this one was migrated was created, in RFC 3339; empty for other streams
 * @param deadLetters a JSON object with the state of its redrives; empty unless the stream has received dead letters or was redriven
 */
public record StreamNote(byte[] clock, String sources, String batches, String original, String deadLetters) {
    private static final long SOURCES = Long.MAX_VALUE;
    private static final long BATCHES = Long.MAX_VALUE - 1;
    private static final long ORIGINAL = Long.MAX_VALUE - 2;
    private static final long DEAD_LETTERS = Long.MAX_VALUE - 3;
    private static final int TEXT_BYTES = ClockSteps.STEP - Long.BYTES;

    /** Reads the note of a store. */
    public static StreamNote of(MetadataStore store) {
        ByteBuffer note = ByteBuffer.wrap(store.note());
        ByteArrayOutputStream clock = new ByteArrayOutputStream();
        for (int at = 0; at + ClockSteps.STEP <= note.limit(); at += ClockSteps.STEP) {
            if (note.getLong(at) < DEAD_LETTERS) {
                clock.write(note.array(), at, ClockSteps.STEP);
            }
        }
        return new StreamNote(
                clock.toByteArray(),
                textOf(note, SOURCES),
                textOf(note, BATCHES),
                textOf(note, ORIGINAL),
                textOf(note, DEAD_LETTERS));
    }

    private static String textOf(ByteBuffer note, long kind) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (int at = 0; at + ClockSteps.STEP <= note.limit(); at += ClockSteps.STEP) {
            if (note.getLong(at) == kind) {
                text.write(note.array(), at + Long.BYTES, TEXT_BYTES);
            }
        }
        return text.toString(StandardCharsets.UTF_8).replace("\0", "");
    }

    StreamNote withClock(byte[] steps) {
        return new StreamNote(steps, sources, batches, original, deadLetters);
    }

    /** Returns a copy with another sources section. */
    public StreamNote withSources(String text) {
        return new StreamNote(clock, text, batches, original, deadLetters);
    }

    /** Returns a copy with another batches section. */
    public StreamNote withBatches(String text) {
        return new StreamNote(clock, sources, text, original, deadLetters);
    }

    /** Returns a copy with another original section. */
    public StreamNote withOriginal(String text) {
        return new StreamNote(clock, sources, batches, text, deadLetters);
    }

    /** Returns a copy with another dead letters section. */
    public StreamNote withDeadLetters(String text) {
        return new StreamNote(clock, sources, batches, original, text);
    }

    StreamNote ofDeadLetterStream() {
        return deadLetters.isEmpty() ? withDeadLetters("{}") : this;
    }

    /** Replaces the store's note with this one. */
    public void saveIn(MetadataStore store) {
        ByteArrayOutputStream note = new ByteArrayOutputStream();
        note.writeBytes(clock);
        addPieces(note, SOURCES, sources);
        addPieces(note, BATCHES, batches);
        addPieces(note, ORIGINAL, original);
        addPieces(note, DEAD_LETTERS, deadLetters);
        store.note(note.toByteArray());
    }

    private static void addPieces(ByteArrayOutputStream note, long kind, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int at = 0; at < bytes.length; at += TEXT_BYTES) {
            note.writeBytes(ByteBuffer.allocate(ClockSteps.STEP)
                    .putLong(kind)
                    .put(bytes, at, Math.min(TEXT_BYTES, bytes.length - at))
                    .array());
        }
    }
}
