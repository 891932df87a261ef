package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.text.ShortDigest;

/** An eight-character hash of a longer string, used for accounts in ack subjects, sources in headers, and consumers of mirrors. */
public final class ShortHash {
    private static final int LENGTH = 8;

    private ShortHash() {}

    /** The first eight bytes of the SHA-256, each as one of 62 letters and digits. */
    public static String of(String text) {
        return ShortDigest.of(text, LENGTH);
    }
}
