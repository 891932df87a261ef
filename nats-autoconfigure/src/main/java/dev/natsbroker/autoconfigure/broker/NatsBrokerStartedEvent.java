package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import org.springframework.context.ApplicationEvent;

/** Event published when the application's broker accepts clients, on the thread that starts it. */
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
