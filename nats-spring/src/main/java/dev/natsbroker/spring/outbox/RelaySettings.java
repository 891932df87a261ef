package dev.natsbroker.spring.outbox;

import java.time.Duration;
import org.apiguardian.api.API;

/**
 * The times of a relay.
 *
 * @param pollInterval how often it looks for rows that no commit of this instance has announced; positive
 * @param lease how long other instances wait for a relay that has died or hangs while it publishes; at least 1 s
 * @param publishTimeout how long it waits for a stream's acknowledgement
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record RelaySettings(Duration pollInterval, Duration lease, Duration publishTimeout) {
    /** Checks the ranges. */
    public RelaySettings {
        if (pollInterval.isNegative() || pollInterval.isZero()) {
            throw new IllegalArgumentException(
                    "The outbox's poll interval is " + pollInterval + ", but must be more than 0");
        }
        if (lease.toSeconds() < 1) {
            throw new IllegalArgumentException("The outbox's lease is " + lease + ", but must be 1 s or more");
        }
    }
}
