package dev.natsbroker.broker.jetstream.model;

import java.util.Comparator;

/** Orders names by their UTF-8 bytes, as API lists are sorted. */
public final class Utf8Order {
    /** The comparator. */
    public static final Comparator<String> INSTANCE = Utf8Order::compare;

    private Utf8Order() {}

    /** UTF-8 has the order of the code points, which differs from that of {@link String#compareTo} beyond U+FFFF. */
    private static int compare(String a, String b) {
        int common = Math.min(a.length(), b.length());
        for (int i = 0; i < common; i++) {
            if (a.charAt(i) != b.charAt(i)) {
                return Integer.compare(a.codePointAt(i), b.codePointAt(i));
            }
        }
        return Integer.compare(a.length(), b.length());
    }
}
