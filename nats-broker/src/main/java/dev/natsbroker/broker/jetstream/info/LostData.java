package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.UINT64;
import static dev.natsbroker.broker.json.JsonType.listOf;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import java.util.List;

/**
 * The messages that a store could not recover. Immutable.
 *
 * @param messages their sequences
 * @param bytes their size
 */
public record LostData(List<Long> messages, long bytes) {
    static final JsonFields<LostData, Draft> FIELDS = JsonFields.<LostData, Draft>of()
            .field("msgs", listOf(UINT64), LostData::messages, (draft, value) -> draft.messages = value)
            .field("bytes", UINT64, LostData::bytes, (draft, value) -> draft.bytes = value)
            .build();

    static final JsonType<LostData> JSON = JsonType.object(FIELDS, Draft::new, Draft::finish);

    public LostData {
        messages = List.copyOf(messages);
    }

    /** The fields parsed so far. */
    static final class Draft {
        private List<Long> messages = List.of();
        private long bytes;

        private LostData finish() {
            return new LostData(messages, bytes);
        }
    }
}
