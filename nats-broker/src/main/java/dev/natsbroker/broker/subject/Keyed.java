package dev.natsbroker.broker.subject;

/** A value that a {@link KeyTable} looks up by a byte key; the key is never modified. */
abstract class Keyed {
    final byte[] key;

    Keyed(byte[] key) {
        this.key = key;
    }
}
