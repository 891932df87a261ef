package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** How fast stored messages are delivered. */
public enum ReplayPolicy implements WireName {
    /** As fast as possible. */
    INSTANT,
    /** At the intervals at which they were stored. */
    ORIGINAL
}
