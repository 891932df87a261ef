package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;

/** How messages are acknowledged. */
public enum AckPolicy implements WireName {
    /** No acks: a message is done when it is delivered. */
    NONE("none"),
    /** An ack covers the message and all before it. */
    ALL("all"),
    /** An ack covers only its message. */
    EXPLICIT("explicit"),
    /** Flow control replies acknowledge messages. */
    FLOW_CONTROL("flow_control");

    static final JsonType<AckPolicy> JSON = WireName.json(values(), WireName::unknownValue);

    private final String wireName;

    AckPolicy(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
