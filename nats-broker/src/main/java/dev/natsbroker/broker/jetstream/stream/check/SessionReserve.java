package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;

/**
 * Admits the records of MQTT sessions beyond the storage limit of the account or the server: a device cannot fetch or give up its messages,
 * and so make space, without writing its record. Whoever publishes them, they exceed the limit by no more than the reserve. Owned by the lane.
 */
record SessionReserve(StreamContext context, UsageReport usage) {
    private static final int SHARE_OF_LIMIT = 10;
    private static final long BYTES_MIN = 256L << 10;
    private static final long BYTES_MAX = 64L << 20;

    /** Whether a message of {@code size} bytes is stored in spite of this rejection. */
    boolean admits(NewMessage message, long size, StreamHost.Rejection rejection) {
        StreamConfig config = context.config();
        if (rejection == StreamHost.Rejection.NO_TIER
                || !config.name().equals(MqttAssets.SESSIONS)
                || config.storage() != StorageType.FILE
                || config.maxMsgsPerSubject() != 1) {
            return false;
        }
        long replaced = sizeOfRecord(message);
        long growth = size - replaced;
        // New sessions leave half of it to those that have messages.
        long reserve = replaced > 0 || isPartOfRecord(message) ? reserve() : reserve() / 2;
        // Other streams may be far beyond a limit that was lowered, or that a cluster has noticed late.
        return growth <= 0 || context.store().bytes() + growth <= reserve || usage.spaceFor(growth - reserve) == null;
    }

    private long reserve() {
        return Math.max(BYTES_MIN, Math.min(BYTES_MAX, context.host().fileBytesMax() / SHARE_OF_LIMIT));
    }

    private long sizeOfRecord(NewMessage message) {
        ReadableStore store = context.store();
        long sequence = store.lastOf(message.subject, message.subjectOffset, message.subjectLength);
        StoredMessage stored = new StoredMessage();
        return sequence > 0 && store.read(sequence, stored)
                ? store.sizeOf(stored.subjectLength(), stored.headersLength(), stored.payloadLength())
                : 0;
    }

    /** The subscriptions of a large session are below the subject of its record. */
    private boolean isPartOfRecord(NewMessage message) {
        int length = message.subjectLength - 1;
        while (length > 0 && message.subject[message.subjectOffset + length] != '.') {
            length--;
        }
        return length > 0 && context.store().countOf(message.subject, message.subjectOffset, length) > 0;
    }
}
