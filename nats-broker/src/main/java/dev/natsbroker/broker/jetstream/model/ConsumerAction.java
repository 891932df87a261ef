package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** Whether a consumer request may create a consumer, update it, or both. */
public enum ConsumerAction implements WireName {
    /** Create or update. */
    CREATE_OR_UPDATE,
    /** Create; an existing consumer must have the same configuration. */
    CREATE,
    /** Update; the consumer must exist. */
    UPDATE;

    @Override
    public String wireName() {
        return this == CREATE_OR_UPDATE ? "" : WireName.super.wireName();
    }

    @Override
    public String rejectionOf(String json) {
        return "unknown consumer action: " + json;
    }
}
