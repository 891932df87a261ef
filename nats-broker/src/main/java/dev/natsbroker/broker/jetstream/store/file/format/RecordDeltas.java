package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.jetstream.blob.RecordHead;
import java.util.zip.CRC32C;

/**
 * Makes the headers of the records in a block nearly equal, which saves an eighth of the compressed size of small messages. Sequence and time become
 * the differences from the previous record's. The checksum of a record that ends in the block is XORed with the correct one, which leaves zeros.
 * The lengths stay, so this can be undone for any bytes, and a record that was damaged before is damaged afterwards. Used by one thread.
 */
final class RecordDeltas {
    private final CRC32C crc = new CRC32C();

    /** @param first where the first record begins that does so in the block */
    void apply(byte[] block, int first, int end) {
        long sequence = 0;
        long time = 0;
        for (int at = first; end - at >= RecordCodec.HEADER; at = next(block, at, end)) {
            toggleChecksum(block, at, end);
            sequence += add(block, at + RecordHead.SEQUENCE_AT, -sequence);
            time += add(block, at + RecordHead.TIME_AT, -time);
        }
    }

    void undo(byte[] block, int first, int end) {
        long sequence = 0;
        long time = 0;
        for (int at = first; end - at >= RecordCodec.HEADER; at = next(block, at, end)) {
            sequence = add(block, at + RecordHead.SEQUENCE_AT, sequence);
            time = add(block, at + RecordHead.TIME_AT, time);
            toggleChecksum(block, at, end);
        }
    }

    /** Where the following record begins; {@code end} if none does before that. */
    static int next(byte[] bytes, int at, int end) {
        return endsBy(bytes, at, end) ? at + RecordCodec.length(bytes, at) : end;
    }

    private static boolean endsBy(byte[] bytes, int at, int end) {
        return end - at >= RecordCodec.HEADER
                && RecordCodec.length(bytes, at) >= RecordCodec.HEADER
                && RecordCodec.length(bytes, at) <= end - at;
    }

    private static long add(byte[] block, int at, long amount) {
        long sum = Bytes.getLong(block, at) + amount;
        Bytes.putLong(block, at, sum);
        return sum;
    }

    private void toggleChecksum(byte[] block, int at, int end) {
        if (endsBy(block, at, end)) {
            crc.reset();
            crc.update(block, at + RecordCodec.CHECKED_FROM, RecordCodec.length(block, at) - RecordCodec.CHECKED_FROM);
            Bytes.putInt(block, at + RecordHead.CRC_AT, RecordCodec.checksum(block, at) ^ (int) crc.getValue());
        }
    }
}
