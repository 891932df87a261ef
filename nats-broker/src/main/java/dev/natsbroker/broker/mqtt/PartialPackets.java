package dev.natsbroker.broker.mqtt;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the memory of the packets that an event loop has received in part. The oldest gives way, so packets that never end cannot keep others
 * from arriving. Owned by that loop.
 */
final class PartialPackets {

    /** A connection with an incomplete packet. */
    interface PacketHolder {

        /** Its packet no longer counts, and it must close. */
        void displaced();
    }

    private final long bytesMax;
    private final Map<PacketHolder, Integer> oldestFirst = new LinkedHashMap<>();
    private long bytes;

    PartialPackets(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Sets the size of the holder's packet so far. A single packet may exceed the limit. */
    void hold(PacketHolder holder, int size) {
        Integer before = oldestFirst.put(holder, size);
        bytes += size - (before == null ? 0 : before);
        while (bytes > bytesMax && oldestFirst.size() > 1) {
            PacketHolder oldest = oldestFirst.keySet().iterator().next();
            release(oldest);
            oldest.displaced();
        }
    }

    /** The holder's packet, if it had one, is complete or discarded. */
    void release(PacketHolder holder) {
        if (bytes > 0) {
            Integer size = oldestFirst.remove(holder);
            bytes -= size == null ? 0 : size;
        }
    }
}
