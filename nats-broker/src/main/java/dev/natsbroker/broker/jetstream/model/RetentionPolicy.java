package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** When messages are removed from a stream. */
public enum RetentionPolicy implements WireName {
    /** When the stream's limits are reached. */
    LIMITS,
    /** When every interested consumer has acknowledged them. */
    INTEREST,
    /** When one consumer has acknowledged them. */
    WORK_QUEUE;

    @Override
    public String wireName() {
        return this == WORK_QUEUE ? "workqueue" : WireName.super.wireName();
    }
}
