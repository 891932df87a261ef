package dev.natsbroker.broker.replication.ratis;

import java.nio.ByteBuffer;

/**
 * The generations carried in a packet, for the {@link RollbackDetector}.
 *
 * @param sender the generation of the sender
 * @param receiver the highest generation that the sender remembers of the receiver
 */
record GenerationStamp(long sender, long receiver) {
    static final GenerationStamp NONE = new GenerationStamp(0, 0);
    static final int BYTES = 3 * Long.BYTES;

    private static final long SEAL = 0x9e3779b97f4a7c15L;

    void write(ByteBuffer bytes) {
        bytes.putLong(sender).putLong(receiver).putLong(seal());
    }

    /** A stamp can make a replica discard its log, so stray bytes must not be accepted as one. */
    static GenerationStamp read(ByteBuffer bytes) {
        GenerationStamp stamp = new GenerationStamp(bytes.getLong(), bytes.getLong());
        if (bytes.getLong() != stamp.seal()) {
            throw new IllegalArgumentException("its generations have a wrong checksum");
        }
        return stamp;
    }

    private long seal() {
        return ((sender + 1) * SEAL + receiver) * SEAL;
    }
}
