package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The subjects of one segment, numbered from 0 in order of appearance. Owned by the stream's lane. */
final class SubjectNames {

    static final int NONE = -1;

    /** A start, and the slots of the hash table. */
    private static final int SUBJECT_COST = 16;

    /** Random, so that no client can choose subjects that collide. No stored data depends on it. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private byte[] bytes;

    /** Where each subject starts, followed by the end of the last. */
    private int[] starts;

    private int size;

    /** The result of the last {@link #intern}: messages often come in runs of one subject. */
    private int lastInterned;

    /** A number + 1, or 0; linear probing, at most half full. Built by the first lookup, which a reader by sequence never makes. */
    private int @Nullable [] slots;

    SubjectNames() {
        this(new byte[0], new int[1]);
    }

    /** Takes the arrays of {@link SegmentContents}, which are copied before they would change. */
    SubjectNames(byte[] bytes, int[] starts) {
        this.bytes = bytes;
        this.starts = starts;
        this.size = starts.length - 1;
    }

    int size() {
        return size;
    }

    /** The approximate memory usage in bytes. */
    long cost() {
        return bytes.length + (long) size * SUBJECT_COST;
    }

    /** The array that holds all subjects. A subject's bytes never change. */
    byte[] bytes() {
        return bytes;
    }

    int offset(int local) {
        return starts[local];
    }

    int length(int local) {
        return starts[local + 1] - starts[local];
    }

    /** The number of a subject, or {@link #NONE}. */
    int find(byte[] subject, int offset, int length) {
        int[] table = table();
        return table[slotOf(table, subject, offset, length)] - 1;
    }

    /** The number of a subject, which is added if necessary. */
    int intern(byte[] subject, int offset, int length) {
        if (size == 0 || !is(lastInterned, subject, offset, length)) {
            lastInterned = findOrAdd(subject, offset, length);
        }
        return lastInterned;
    }

    private int findOrAdd(byte[] subject, int offset, int length) {
        int[] table = table();
        int slot = slotOf(table, subject, offset, length);
        if (table[slot] == 0) {
            append(subject, offset, length);
            table[slot] = size;
            slots = size * 2 > table.length ? null : table;
        }
        return table[slot] - 1;
    }

    private void append(byte[] subject, int offset, int length) {
        int start = starts[size];
        if (bytes.length - start < length) {
            bytes = Arrays.copyOf(bytes, Math.max(64, 2 * start + length));
        }
        if (++size == starts.length) {
            starts = Arrays.copyOf(starts, size * 2);
        }
        System.arraycopy(subject, offset, bytes, start, length);
        starts[size] = start + length;
    }

    private int[] table() {
        int[] table = slots;
        if (table == null) {
            table = new int[Integer.highestOneBit(Math.max(2, size)) * 4];
            for (int local = 0; local < size; local++) {
                table[slotOf(table, bytes, offset(local), length(local))] = local + 1;
            }
            slots = table;
        }
        return table;
    }

    private int slotOf(int[] table, byte[] subject, int offset, int length) {
        int slot = Subjects.hash(subject, offset, length, seed) & table.length - 1;
        while (table[slot] != 0 && !is(table[slot] - 1, subject, offset, length)) {
            slot = slot + 1 & table.length - 1;
        }
        return slot;
    }

    private boolean is(int local, byte[] subject, int offset, int length) {
        return length(local) == length && Subjects.equal(bytes, starts[local], subject, offset, length);
    }

    /** The unseeded hashes of all subjects. */
    int[] hashes() {
        return IntStream.range(0, size)
                .map(local -> Subjects.hash(bytes, offset(local), length(local)))
                .toArray();
    }

    /** Releases the spare capacity and the hash table of a sealed segment. */
    void trim() {
        bytes = Arrays.copyOf(bytes, starts[size]);
        starts = Arrays.copyOf(starts, size + 1);
        slots = null;
    }
}
