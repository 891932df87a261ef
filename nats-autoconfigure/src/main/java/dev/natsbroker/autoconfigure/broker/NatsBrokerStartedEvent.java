package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import org.springframework.context.ApplicationEvent;

/**
 * Event published when the application's broker accepts clients, on the thread that starts it.
 *
 * @since 0.1.0
 */
public final class NatsBrokerStartedEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    NatsBrokerStartedEvent(NatsBroker broker) {
        super(broker);
    }

    /** Returns the broker. */
    public NatsBroker getBroker() {
        return (NatsBroker) getSource();
    }
}
