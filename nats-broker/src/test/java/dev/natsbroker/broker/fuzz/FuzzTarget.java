package dev.natsbroker.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.stream.Stream;

/** A parser, with what has to hold for any input. Used by one thread. */
public interface FuzzTarget extends AutoCloseable {

    /** The inputs from which the fuzzer starts. The parser accepts each of them. */
    Stream<byte[]> seeds() throws Exception;

    /** Returns whether the parser accepts the input, which is not empty. Whatever this throws is a finding. */
    boolean accepts(byte[] input) throws Exception;

    /** The bytes that {@link #accepts} may allocate: enough for reading byte by byte, and too few for trusting a declared length. */
    default long allocationMax(int inputLength) {
        return (2L << 20) + (8L << 10) * inputLength;
    }

    @Override
    default void close() {}

    /** Inputs with a byte for each character. */
    static Stream<byte[]> texts(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(ISO_8859_1));
    }

    /** A text with a character for each byte. */
    static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, ISO_8859_1);
    }

    /** An input whose first byte tells a target how to use the {@link #rest}. */
    static byte[] inMode(int mode, byte[]... parts) {
        return join(new byte[] {(byte) mode}, join(parts));
    }

    static byte[] rest(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Stream.of(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
