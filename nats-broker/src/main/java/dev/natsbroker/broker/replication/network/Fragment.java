package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The header of a message fragment.
 *
 * @param from the name of the server that sends
 * @param channel identifies one outbox among those of all servers and runs; each sends its messages sequentially
 * @param number counts the messages of the channel
 * @param total the length of the whole message
 * @param offset the offset of this fragment in the message
 */
record Fragment(String from, long channel, int number, int total, int offset) {
    /**
     * The version of the entire protocol between servers. A cluster is upgraded one server at a time, so a release must speak its
     * predecessor's version: one that raises this number has to read the old one too, and to send it until all servers know the new one.
     */
    private static final byte VERSION = 3;

    private static final int FIXED_BYTES = 1 + Character.BYTES + Long.BYTES + 3 * Integer.BYTES;

    byte[] toBytes() {
        byte[] name = from.getBytes(UTF_8);
        ByteBuffer head = ByteBuffer.allocate(FIXED_BYTES + name.length);
        head.put(VERSION).putChar((char) name.length).put(name);
        return head.putLong(channel).putInt(number).putInt(total).putInt(offset).array();
    }

    /**
     * Reads the header, leaving the fragment's payload in {@code bytes}.
     *
     * @throws IllegalArgumentException if the header is invalid
     */
    static Fragment read(ByteBuffer bytes) {
        try {
            byte version = bytes.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("its version is " + version + ", this server speaks " + VERSION);
            }
            byte[] name = new byte[bytes.getChar()];
            bytes.get(name);
            Fragment head = new Fragment(
                    new String(name, UTF_8), bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.getInt());
            if (head.offset < 0 || (long) head.offset + bytes.remaining() > head.total) {
                throw new IllegalArgumentException(
                        "its fragment at " + head.offset + " does not fit into its length of " + head.total);
            }
            return head;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("its header is truncated", e);
        }
    }
}
