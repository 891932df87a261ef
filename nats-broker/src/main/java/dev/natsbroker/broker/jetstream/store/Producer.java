package dev.natsbroker.broker.jetstream.store;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a stream remembers of one producer: which of its numbers are used up, and the sequences of those that were stored. The run that still
 * grows is kept by the {@link ProducerTable}. Owned by the stream's lane.
 */
public final class Producer {
    /** The size of {@link #write} without runs. */
    static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    static final int RUN_BYTES = 3 * Long.BYTES;

    private static final int NUMBER = 0;
    private static final int SEQUENCE = 1;
    private static final int COUNT = 2;
    private static final int FIELDS = 3;
    private static final int KEPT_FIELDS_MAX = 16 * FIELDS;
    private static final long[] NO_RUNS = {};

    final ProducerKey key;

    /** The outcome of lower numbers is forgotten. */
    long floor;

    /** The highest number that is used up, apart from the open run. */
    long last;

    /** Whether it has sent anything since the table last looked for idle producers. */
    boolean isActive = true;

    long idleSinceNanos;

    /** Ascending, from {@link #start} to {@link #end}. */
    private long[] runs = NO_RUNS;

    private int start;
    private int end;

    Producer(ProducerKey key, long floor) {
        this.key = key;
        this.floor = floor;
        this.last = floor - 1;
    }

    /** Whether a number that is used up and has no sequence is known not to be stored. */
    public boolean remembers(long number) {
        return number >= floor;
    }

    int runCount() {
        return (end - start) / FIELDS;
    }

    /** The sequence of a number in one of the runs, or 0. */
    long sequenceOf(long number) {
        int low = 0;
        int high = runCount() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int at = start + middle * FIELDS;
            if (number < runs[at + NUMBER]) {
                high = middle - 1;
            } else if (number >= numberAfter(at)) {
                low = middle + 1;
            } else {
                return runs[at + SEQUENCE] + number - runs[at + NUMBER];
            }
        }
        return 0;
    }

    private long numberAfter(int run) {
        return runs[run + NUMBER] + runs[run + COUNT];
    }

    /** The lowest number above all that are stored or forgotten. */
    long firstFree() {
        return start == end ? floor : Math.max(floor, numberAfter(end - FIELDS));
    }

    /** Adds a run after all others. */
    void addRun(long number, long sequence, long count) {
        if (end == runs.length) {
            moveRuns(2 * (end - start) > runs.length - FIELDS ? new long[2 * (end - start + FIELDS)] : runs);
        }
        runs[end + NUMBER] = number;
        runs[end + SEQUENCE] = sequence;
        runs[end + COUNT] = count;
        end += FIELDS;
    }

    /** Forgets the numbers below {@code number}; returns how many runs that has dropped. */
    int raiseFloor(long number) {
        floor = Math.max(floor, number);
        int before = runCount();
        while (start < end && numberAfter(start) <= floor) {
            start += FIELDS;
        }
        if (runs.length > KEPT_FIELDS_MAX && 8 * (end - start) < runs.length) {
            moveRuns(new long[2 * (end - start + FIELDS)]);
        }
        return before - runCount();
    }

    /** Forgets its oldest runs, as many as it has or {@code count}; returns how many. */
    int dropRuns(int count) {
        int dropped = Math.min(count, runCount());
        return dropped == 0 ? 0 : raiseFloor(numberAfter(start + (dropped - 1) * FIELDS));
    }

    private void moveRuns(long[] target) {
        System.arraycopy(runs, start, target, 0, end - start);
        runs = target;
        end -= start;
        start = 0;
    }

    void write(ByteBuffer out) {
        out.putLong(floor).putLong(last).putInt(runCount());
        Arrays.stream(runs, start, end).forEach(out::putLong);
    }

    static Producer read(ProducerKey key, ByteBuffer in) {
        Producer producer = new Producer(key, in.getLong());
        producer.last = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            producer.addRun(in.getLong(), in.getLong(), in.getLong());
        }
        return producer;
    }
}
