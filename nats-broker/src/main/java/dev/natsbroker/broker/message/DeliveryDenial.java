package dev.natsbroker.broker.message;

/** What keeps a message or its trace from a connection. The texts are those of nats-server, where it has one. */
public enum DeliveryDenial {
    /** The publisher does not want its own messages. */
    NO_ECHO("Not delivered because of no echo"),
    /** The receiver may not subscribe to the subject. */
    SUBSCRIPTION_DENIES("Not delivered because subscription denies this subject"),
    /** This server may not publish to the subject at its hub. */
    PUBLISH_DENIED("Not delivered because publish denied for this subject"),
    /** The subscription has just ended. */
    SUBSCRIPTION_CLOSED("Not delivered because subscription is closed"),
    /** The connection ends, for instance as a slow consumer. */
    CONNECTION_CLOSED("Not delivered because client is closed"),
    /** The other server would refuse it. */
    TOO_LARGE("Not delivered because the message exceeds max_payload with the headers of its trace"),
    /** The other server would deliver a message that is only to be traced. */
    WOULD_BE_DELIVERED("Not delivered because remote does not support message tracing"),
    /** The message goes on, its trace does not. */
    TRACE_ENDS("Message delivered but remote does not support message tracing so no trace event generated from there");

    private final String text;

    DeliveryDenial(String text) {
        this.text = text;
    }

    /** What a trace says. */
    public String text() {
        return text;
    }
}
