package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;

/**
 * A server that holds a replica of a stream or consumer. Immutable.
 *
 * @param name its name
 * @param current whether it is up to date
 * @param offline whether it is unreachable
 * @param activeNanos the time since the last contact
 * @param lag how many operations it is behind
 * @param peer its id
 * @param pending whether it still has to join
 */
public record PeerInfo(
        String name,
        boolean current,
        @OmitEmpty boolean offline,
        long activeNanos,
        @OmitEmpty @Unsigned long lag,
        String peer,
        @OmitEmpty boolean pending) {}
