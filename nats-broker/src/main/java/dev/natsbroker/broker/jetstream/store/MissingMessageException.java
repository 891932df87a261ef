package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;

/**
 * Thrown when a replica cannot read a message that other replicas may have, so it must not be treated as deleted. The store has reported the
 * damage, and its stream is about to stop for the repair. A replica without a leader also throws it for an expired message. Clients get error
 * 10008.
 */
public final class MissingMessageException extends JetStreamException {
    private static final long serialVersionUID = 1L;

    public MissingMessageException() {
        super(JetStreamError.CLUSTER_NOT_AVAILABLE.toException().error());
    }
}
