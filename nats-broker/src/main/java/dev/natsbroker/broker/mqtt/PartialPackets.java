package dev.natsbroker.broker.mqtt;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of the packets that the server has received in part. The oldest gives way, so packets that never end cannot keep others
 * from arriving. Thread-safe, if the calls for one holder come from one thread.
 */
final class PartialPackets {

    /** A connection with an incomplete packet. */
    interface PacketHolder {

        /** Its packet no longer counts, and it must close. Called on any thread. */
        void displaced();
    }

    private record Partial(PacketHolder holder, int size) {}

    private final long bytesMax;
    private final Map<PacketHolder, Long> numbers = new ConcurrentHashMap<>();
    private final ConcurrentNavigableMap<Long, Partial> oldestFirst = new ConcurrentSkipListMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    PartialPackets(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Sets the size of the holder's packet so far. A single packet may exceed the limit. */
    void hold(PacketHolder holder, int size) {
        Long number = numbers.get(holder);
        if (number == null) {
            number = lastNumber.incrementAndGet();
            numbers.put(holder, number);
            oldestFirst.put(number, new Partial(holder, size));
            bytes.addAndGet(size);
        } else {
            Partial before = oldestFirst.replace(number, new Partial(holder, size));
            bytes.addAndGet(before == null ? 0 : size - before.size);
        }
        displaceExcess();
    }

    private void displaceExcess() {
        while (bytes.get() > bytesMax) {
            Map.Entry<Long, Partial> oldest = oldestFirst.firstEntry();
            if (oldest == null || oldestFirst.higherKey(oldest.getKey()) == null) {
                return;
            }
            if (remove(oldest.getKey())) {
                oldest.getValue().holder.displaced();
            }
        }
    }

    /** Whether the holder's packet was displaced, and has not been completed since. */
    boolean isDisplaced(PacketHolder holder) {
        Long number = numbers.get(holder);
        return number != null && !oldestFirst.containsKey(number);
    }

    /** The holder's packet, if it had one, is complete or discarded. */
    void release(PacketHolder holder) {
        Long number = numbers.get(holder);
        if (number != null) {
            numbers.remove(holder);
            remove(number);
        }
    }

    private boolean remove(Long number) {
        Partial removed = oldestFirst.remove(number);
        if (removed != null) {
            bytes.addAndGet(-removed.size);
        }
        return removed != null;
    }
}
