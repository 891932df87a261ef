package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.api.ConsumerInfo;
import org.jspecify.annotations.Nullable;

/** Knows whether the server dead-letters the messages of a consumer that are terminated or reach max deliver. Thread-safe. */
public final class ServerDeadLetters {
    private final ConsumerProvisioner consumer;
    private volatile boolean inForce;

    public ServerDeadLetters(ConsumerProvisioner consumer) {
        this.consumer = consumer;
    }

    /** Records what the consumer's info says, and returns it. */
    public boolean note(@Nullable ConsumerInfo info) {
        boolean found = info != null
                && BrokerMetadata.DEAD_LETTER.inForce(
                                info.getConsumerConfiguration().getMetadata())
                        != null;
        inForce = found;
        return found;
    }

    /** The server's last response. */
    public boolean wereInForce() {
        return inForce;
    }

    /** Asks the server, and blocks. After an update of the consumer or its stream, an old response would lose or duplicate a dead letter. */
    public boolean areInForce() {
        return note(consumer.find());
    }
}
