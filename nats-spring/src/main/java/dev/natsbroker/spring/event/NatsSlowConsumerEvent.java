package dev.natsbroker.spring.event;

import org.springframework.context.ApplicationEvent;

/**
 * Event published when a subscription exceeds its pending limits and the client library starts dropping messages. Published on a client
 * library thread; event listeners must not block.
 *
 * @since 0.1.0
 */
public final class NatsSlowConsumerEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final long dropped;

    /** Creates an event for the connection with the given {@code name}. */
    public NatsSlowConsumerEvent(Object source, String name, long dropped) {
        super(source);
        this.name = name;
        this.dropped = dropped;
    }

    /** Name of the connection, e.g. {@code default}. */
    public String getName() {
        return name;
    }

    /** How many messages the subscription has dropped so far. */
    public long getDropped() {
        return dropped;
    }
}
