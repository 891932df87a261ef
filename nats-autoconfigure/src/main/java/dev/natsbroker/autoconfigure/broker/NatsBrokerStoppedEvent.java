package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import org.springframework.context.ApplicationEvent;

/**
 * Event published when the application's broker has stopped, on the thread that stops it.
 *
 * @since 0.1.0
 */
public final class NatsBrokerStoppedEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    NatsBrokerStoppedEvent(NatsBroker broker) {
        super(broker);
    }

    /** Returns the broker. */
    public NatsBroker getBroker() {
        return (NatsBroker) getSource();
    }
}
