package dev.natsbroker.broker.jetstream.stream.core;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Records the steps of the wall clock, and from which message of a stream each applies. Owned by the lane.
 *
 * <pre>
 *   step    | from sequence | date minus steady time | latest |        8 bytes each, big-endian, as in the store
 * </pre>
 *
 * The steady time of a message is its date minus the difference, or {@code latest} if that is earlier: a date that came from a clock that is
 * ahead is unreliable.
 */
final class ClockSteps {
    static final int STEP = 3 * Long.BYTES;

    private long[] froms = new long[2];
    private long[] differences = new long[2];
    private long[] latests = {Long.MAX_VALUE, 0};
    private int last;

    /** Decodes the steps that {@link #encode} has written, without those that begin after {@code nextSequence}: their messages are lost. */
    static ClockSteps decode(byte[] bytes, long nextSequence) {
        ClockSteps steps = new ClockSteps();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        while (in.remaining() >= STEP) {
            long from = in.getLong();
            long difference = in.getLong();
            long latest = in.getLong();
            if (from <= nextSequence) {
                steps.add(from, difference, latest);
            }
        }
        return steps;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate((last + 1) * STEP);
        for (int i = 0; i <= last; i++) {
            out.putLong(froms[i]).putLong(differences[i]).putLong(latests[i]);
        }
        return out.array();
    }

    /** Adds a step that applies from a sequence on, which must not be lower than that of the last step. */
    void add(long from, long difference, long latest) {
        if (from > froms[last]) {
            last++;
            if (last == froms.length) {
                froms = Arrays.copyOf(froms, last * 2);
                differences = Arrays.copyOf(differences, last * 2);
                latests = Arrays.copyOf(latests, last * 2);
            }
        }
        froms[last] = from;
        differences[last] = difference;
        latests[last] = latest;
    }

    /** Discards the steps that apply only to messages below {@code sequence}. */
    void forgetBelow(long sequence) {
        int gone = stepOf(sequence);
        if (gone > 0) {
            System.arraycopy(froms, gone, froms, 0, last + 1 - gone);
            System.arraycopy(differences, gone, differences, 0, last + 1 - gone);
            System.arraycopy(latests, gone, latests, 0, last + 1 - gone);
            last -= gone;
        }
    }

    private int stepOf(long sequence) {
        if (sequence >= froms[last]) {
            return last;
        }
        int found = Arrays.binarySearch(froms, 0, last, sequence);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /** The steady time of a message. */
    long steady(long sequence, long dateNanos) {
        int step = stepOf(sequence);
        return Math.min(dateNanos - differences[step], latests[step]);
    }

    /** The difference of the last step. */
    long lastDifference() {
        return differences[last];
    }

    /** The bound of the last step, {@link Long#MAX_VALUE} for none. */
    long lastLatest() {
        return latests[last];
    }
}
