package dev.natsbroker.broker.jetstream.store;

import java.util.Arrays;

/**
 * The youngest pending messages of a consumer, as runs: consecutive sequences that were delivered once, at one time. A run is addressed by its
 * position, from 0 for the oldest. Owned by the stream's lane.
 */
final class PendingRuns {
    /** No run. */
    static final int NONE = -1;

    /** These limit the work of moving the runs, and of turning them all into entries. */
    static final int RUNS_MAX = 512;

    static final int MESSAGES_MAX = ConsumerEffects.RUN_MAX;

    private static final int FIRST = 0;
    private static final int LAST = 1;

    /** Added to a sequence, it gives the consumer sequence. */
    private static final int TO_CONSUMER = 2;

    private static final int TIME = 3;
    private static final int FIELDS = 4;
    private static final long[] NO_FIELDS = {};

    private long[] fields = NO_FIELDS;
    private int count;
    private int messages;
    private int mostMessages;

    boolean isEmpty() {
        return count == 0;
    }

    int messages() {
        return messages;
    }

    /** The most messages that it has held since the last {@link #shrink}, rounded up so that it seldom changes. */
    int capacity() {
        return mostMessages <= 1 ? mostMessages : 2 * Integer.highestOneBit(mostMessages - 1);
    }

    long first(int run) {
        return fields[run * FIELDS + FIRST];
    }

    long last(int run) {
        return fields[run * FIELDS + LAST];
    }

    long consumerSequence(int run, long sequence) {
        return sequence + fields[run * FIELDS + TO_CONSUMER];
    }

    long time(int run) {
        return fields[run * FIELDS + TIME];
    }

    /** The run that has a sequence, or {@link #NONE}. */
    int find(long sequence) {
        if (count == 0 || sequence < first(0)) {
            return NONE;
        }
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (last(middle) < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return first(low) <= sequence && sequence <= last(low) ? low : NONE;
    }

    /** Whether one more run fits, with so many further messages. */
    boolean hasRoomFor(int more) {
        return count < RUNS_MAX && messages + more <= MESSAGES_MAX;
    }

    /** Adds messages that follow all others; there must be room. */
    void add(long first, int length, long consumerSequence, long time) {
        int run = count - 1;
        if (count == 0
                || last(run) + 1 != first
                || consumerSequence(run, first) != consumerSequence
                || time(run) != time) {
            run = count;
            insertAt(run);
            fields[run * FIELDS + FIRST] = first;
            fields[run * FIELDS + TO_CONSUMER] = consumerSequence - first;
            fields[run * FIELDS + TIME] = time;
        }
        fields[run * FIELDS + LAST] = first + length - 1;
        messages += length;
        mostMessages = Math.max(mostMessages, messages);
    }

    /** Removes a range within one run; there must be room for one more. */
    void remove(int run, long from, long to) {
        messages -= (int) (to - from + 1);
        boolean keepsStart = from > first(run);
        boolean keepsEnd = to < last(run);
        if (keepsStart && keepsEnd) {
            insertAt(run);
            fields[run * FIELDS + LAST] = from - 1;
            fields[(run + 1) * FIELDS + FIRST] = to + 1;
        } else if (keepsStart) {
            fields[run * FIELDS + LAST] = from - 1;
        } else if (keepsEnd) {
            fields[run * FIELDS + FIRST] = to + 1;
        } else {
            count--;
            System.arraycopy(fields, (run + 1) * FIELDS, fields, run * FIELDS, (count - run) * FIELDS);
        }
    }

    /** Moves the runs from this one on by one position, which leaves a copy of it. */
    private void insertAt(int run) {
        if (count * FIELDS == fields.length) {
            fields = Arrays.copyOf(fields, Math.max(4 * FIELDS, 2 * fields.length));
        }
        System.arraycopy(fields, run * FIELDS, fields, (run + 1) * FIELDS, (count - run) * FIELDS);
        count++;
    }

    void clear() {
        count = 0;
        messages = 0;
    }

    /** Frees its memory; it must be empty. */
    void shrink() {
        fields = NO_FIELDS;
        mostMessages = 0;
    }
}
