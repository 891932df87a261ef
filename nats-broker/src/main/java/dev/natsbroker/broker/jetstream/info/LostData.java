package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.Unsigned;
import java.util.List;

/**
 * The messages that a store could not recover. Immutable.
 *
 * @param messages their sequences
 * @param bytes their size
 */
public record LostData(
        @JsonName("msgs") @Unsigned List<Long> messages,
        @Unsigned long bytes) {

    public LostData {
        messages = List.copyOf(messages);
    }
}
