package dev.natsbroker.broker.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The verbs that a client or another server may send; they are case-insensitive. */
enum Verb {
    CONNECT("connect"),
    PUB("pub"),
    HPUB("hpub"),
    SUB("sub"),
    UNSUB("unsub"),
    PING("ping"),
    PONG("pong"),
    OK("+ok"),
    ERR("-err"),
    INFO("info"),
    /** Adds or removes the interest of another server's clients. */
    INTEREST("rs+"),
    NO_INTEREST("rs-"),
    /** Adds or removes the interest of a leaf node; on a leaf node connection, any interest. */
    LEAF_INTEREST("ls+"),
    NO_LEAF_INTEREST("ls-"),
    /** Adds or removes the interest in a whole account. */
    ACCOUNT_INTEREST("a+"),
    NO_ACCOUNT_INTEREST("a-"),
    ROUTED_MESSAGE("rmsg"),
    HEADERS_MESSAGE("hmsg"),
    LEAF_MESSAGE("lmsg");

    private final String name;
    private final byte[] letters;

    Verb(String letters) {
        this.name = letters.toUpperCase(Locale.ROOT);
        this.letters = letters.getBytes(StandardCharsets.US_ASCII);
    }

    /** The verb as the protocol writes it. */
    String text() {
        return name;
    }

    int length() {
        return letters.length;
    }

    /** Whether the available bytes at {@code at} match this verb. */
    boolean matches(byte[] bytes, int at, int to) {
        int available = Math.min(letters.length, to - at);
        for (int i = 0; i < available; i++) {
            byte b = bytes[at + i];
            byte lower = b >= 'A' && b <= 'Z' ? (byte) (b | 0x20) : b;
            if (lower != letters[i]) {
                return false;
            }
        }
        return true;
    }
}
