package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;
import java.util.Map;

/** Where a consumer starts in its stream. */
public enum DeliverPolicy implements WireName {
    /** At the first message. */
    ALL("all"),
    /** At the last message. */
    LAST("last"),
    /** At the first message stored after its creation. */
    NEW("new"),
    /** At a given sequence. */
    BY_START_SEQUENCE("by_start_sequence"),
    /** At a given time. */
    BY_START_TIME("by_start_time"),
    /** With the last message of each subject. */
    LAST_PER_SUBJECT("last_per_subject");

    static final JsonType<DeliverPolicy> JSON =
            WireName.json(values(), WireName::unknownValue, Map.of("undefined", "all"));

    private final String wireName;

    DeliverPolicy(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
