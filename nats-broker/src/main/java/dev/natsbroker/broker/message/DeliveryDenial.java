package dev.natsbroker.broker.message;

/** The reasons why a message or its trace is not delivered to a connection. The messages match nats-server's, where it has them. */
public enum DeliveryDenial {
    /** The publisher has disabled echo. */
    NO_ECHO("Not delivered because of no echo"),
    /** The receiver may not subscribe to the subject. */
    SUBSCRIPTION_DENIES("Not delivered because subscription denies this subject"),
    /** This server may not publish to the subject at its hub. */
    PUBLISH_DENIED("Not delivered because publish denied for this subject"),
    /** The subscription has just been removed. */
    SUBSCRIPTION_CLOSED("Not delivered because subscription is closed"),
    /** The connection is closing, for instance as a slow consumer. */
    CONNECTION_CLOSED("Not delivered because client is closed"),
    /** The remote server would reject the message as too large. */
    TOO_LARGE("Not delivered because the message exceeds the max_payload of the remote server"),
    /** The message is forwarded without its trace, with whose headers the remote server would reject it. */
    TRACE_TOO_LARGE("Message delivered without its trace, whose headers exceed the max_payload of the remote server"),
    /** The other server would deliver a message that is only to be traced. */
    WOULD_BE_DELIVERED("Not delivered because remote does not support message tracing"),
    /** The message is forwarded, but its trace is not. */
    TRACE_ENDS("Message delivered but remote does not support message tracing so no trace event generated from there");

    private final String text;

    DeliveryDenial(String text) {
        this.text = text;
    }

    /** The message in the trace. */
    public String text() {
        return text;
    }
}
