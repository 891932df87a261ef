package dev.natsbroker.broker.mqtt.session;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Which of a stream's messages a client has acknowledged. Unlike a consumer's state, it is stored atomically with the session's packet ids. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
final class DeliveryProgress {

    /** All up to this sequence are acknowledged. */
    long floor;

    /** Those above the floor that are. */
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
