package dev.natsbroker.broker.jetstream.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/** Orders names by their UTF-8 bytes, as API lists are sorted. */
public final class Utf8Order {
    /** The comparator. */
    public static final Comparator<String> INSTANCE =
            (a, b) -> Arrays.compareUnsigned(a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

    private Utf8Order() {}
}
