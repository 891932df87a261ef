package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The two things that share the {@linkplain StreamStore#note note} of a store. Used on the lane.
 *
 * <pre>
 *   note    | {@linkplain ClockSteps step} ... | piece ... |
 *   piece   | 2^63 - 1 | 16 bytes of the sources' text, filled up with zeros |
 * </pre>
 *
 * Version 0.1.0 takes a piece for a step of messages that are lost, and ignores it.
 *
 * @param clock the steps of the wall clock
 * @param sources how far the sources have come
 */
public record StreamNote(byte[] clock, String sources) {
    private static final long PIECE = Long.MAX_VALUE;
    private static final int TEXT_BYTES = ClockSteps.STEP - Long.BYTES;

    /** What a store has kept. */
    public static StreamNote of(StreamStore store) {
        ByteBuffer note = ByteBuffer.wrap(store.note());
        ByteArrayOutputStream clock = new ByteArrayOutputStream();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (int at = 0; at + ClockSteps.STEP <= note.limit(); at += ClockSteps.STEP) {
            if (note.getLong(at) == PIECE) {
                text.write(note.array(), at + Long.BYTES, TEXT_BYTES);
            } else {
                clock.write(note.array(), at, ClockSteps.STEP);
            }
        }
        return new StreamNote(
                clock.toByteArray(), text.toString(StandardCharsets.UTF_8).replace("\0", ""));
    }

    /** Puts this in the place of what the store has kept. */
    public void saveIn(StreamStore store) {
        byte[] text = sources.getBytes(StandardCharsets.UTF_8);
        int pieces = (text.length + TEXT_BYTES - 1) / TEXT_BYTES;
        ByteBuffer note =
                ByteBuffer.allocate(clock.length + pieces * ClockSteps.STEP).put(clock);
        for (int at = 0; at < text.length; at += TEXT_BYTES) {
            note.putLong(PIECE).put(text, at, Math.min(TEXT_BYTES, text.length - at));
        }
        store.note(note.array());
    }
}
