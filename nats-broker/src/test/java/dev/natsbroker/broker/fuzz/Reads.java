package dev.natsbroker.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Splits an input as a network might. Each read is an array of its own, so a parser that looks beyond it fails. */
public final class Reads {

    private Reads() {}

    /** The outcome of one read, which must also be that of single bytes, and of sizes that follow from the input. */
    public static <T> T sameInAnySplit(byte[] input, Function<List<byte[]>, T> parser) {
        Random random = new Random(Arrays.hashCode(input));
        T whole = parser.apply(split(input, () -> input.length));
        assertThat(parser.apply(split(input, () -> 1))).as("byte by byte").isEqualTo(whole);
        assertThat(parser.apply(split(input, () -> 1 + random.nextInt(2 << random.nextInt(8)))))
                .as("in reads of any size")
                .isEqualTo(whole);
        return whole;
    }

    private static List<byte[]> split(byte[] input, IntSupplier size) {
        List<byte[]> reads = new ArrayList<>();
        for (int from = 0, to; from < input.length; from = to) {
            to = Math.min(input.length, from + size.getAsInt());
            reads.add(Arrays.copyOfRange(input, from, to));
        }
        return reads;
    }
}
