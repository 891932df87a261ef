package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.json.OmitEmpty;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Which of a stream's messages a client has acknowledged. Unlike a consumer's state, it is stored atomically with the session's packet ids. */
@JsonStruct
final class DeliveryProgress {

    /** All up to this sequence are acknowledged. */
    long floor;

    /** Those above the floor that are. */
    @OmitEmpty
    NavigableSet<Long> acknowledged = new TreeSet<>();

    /** No later one was sent. */
    long sent;

    boolean isAcknowledged(long sequence) {
        return sequence <= floor || (!acknowledged.isEmpty() && acknowledged.contains(sequence));
    }

    void raiseFloor(long sequence) {
        floor = Math.max(floor, sequence);
        while (!acknowledged.isEmpty() && acknowledged.first() <= floor) {
            acknowledged.pollFirst();
        }
    }
}
