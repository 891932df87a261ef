package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.lane.LaneReceiver;

/**
 * Intercepts messages between JetStream and the rest of the broker, for tests that drop messages. It is called only during wiring, so it adds
 * nothing to the message path unless it wraps a component. Thread-safe.
 */
public interface JetStreamInterceptor {
    /** Intercepts nothing. */
    JetStreamInterceptor NONE = new JetStreamInterceptor() {};

    /** Wraps {@code receiver}: a stream, a consumer's receiver of acknowledgements or requests, or the API. */
    default LaneReceiver receiver(LaneReceiver receiver) {
        return receiver;
    }

    /** Wraps {@code publishers}, which send deliveries, acknowledgements, responses and advisories to clients. */
    default AccountPublishers publishers(AccountPublishers publishers) {
        return publishers;
    }
}
