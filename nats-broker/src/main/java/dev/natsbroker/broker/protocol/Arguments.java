package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.message.Digits;
import java.util.Arrays;

/** The arguments of one control line as ranges of the read buffer. Owned by the decoder; valid during one call. */
public final class Arguments {
    /** One more than any client operation takes, so that excess arguments are detected. */
    static final int CLIENT_MAX = 5;

    private static final int DIGITS_MAX = 9;

    private final int countMax;
    private byte[] buffer = new byte[0];
    private int[] starts = new int[CLIENT_MAX];
    private int[] ends = new int[CLIENT_MAX];
    private int count;

    /** @param countMax the maximum number of arguments that are retained */
    Arguments(int countMax) {
        this.countMax = countMax;
    }

    void reset(byte[] bytes) {
        buffer = bytes;
        count = 0;
    }

    void add(int start, int end) {
        if (count < countMax) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, count * 2);
                ends = Arrays.copyOf(ends, count * 2);
            }
            starts[count] = start;
            ends[count] = end;
            count++;
        }
    }

    void move(int distance) {
        for (int i = 0; i < count; i++) {
            starts[i] += distance;
            ends[i] += distance;
        }
    }

    /** The bytes that the ranges point into. */
    public byte[] buffer() {
        return buffer;
    }

    /** How many arguments there are; at most one more than allowed is kept. */
    public int count() {
        return count;
    }

    /** Where argument {@code i} starts. */
    public int start(int i) {
        return starts[i];
    }

    /** The length of argument {@code i}. */
    public int length(int i) {
        return ends[i] - starts[i];
    }

    /** Parses argument {@code i} as a number of one to nine digits; returns -1 if it is invalid. */
    int number(int i) {
        int length = length(i);
        return length > DIGITS_MAX ? -1 : (int) Digits.parse(buffer, starts[i], length);
    }

    /** A copy of argument {@code i}. */
    public byte[] copy(int i) {
        return Arrays.copyOfRange(buffer, starts[i], ends[i]);
    }
}
