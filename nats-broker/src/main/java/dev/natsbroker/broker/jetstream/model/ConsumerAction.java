package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;

/** Whether a consumer request may create a consumer, update it, or both. */
public enum ConsumerAction implements WireName {
    /** Create or update. */
    CREATE_OR_UPDATE(""),
    /** Create; an existing consumer must have the same configuration. */
    CREATE("create"),
    /** Update; the consumer must exist. */
    UPDATE("update");

    static final JsonType<ConsumerAction> JSON = WireName.json(values(), WireName::unknownAction);

    private final String wireName;

    ConsumerAction(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
