package dev.natsbroker.broker.conformance.differential;

import java.time.Duration;

/** Our side of a comparison. It runs on virtual time. */
public interface BrokerUnderTest extends Endpoint {

    void advance(Duration time);

    /** Restarts servers in the way that {@code choice} selects, and returns when {@code streams} are served again. */
    void restart(int choice, Iterable<String> streams);
}
