package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** How messages are acknowledged. */
public enum AckPolicy implements WireName {
    /** No acks: a message is done when it is delivered. */
    NONE,
    /** An ack covers the message and all before it. */
    ALL,
    /** An ack covers only its message. */
    EXPLICIT,
    /** Flow control replies acknowledge messages. */
    FLOW_CONTROL
}
