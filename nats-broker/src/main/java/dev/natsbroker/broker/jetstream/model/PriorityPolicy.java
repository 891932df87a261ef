package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** How a priority group of pull requests is served. */
public enum PriorityPolicy implements WireName {
    /** There are no groups. */
    NONE,
    /** A request is served only once its thresholds are reached. */
    OVERFLOW,
    /** One client at a time. */
    PINNED_CLIENT,
    /** By the priority of the request. */
    PRIORITIZED;

    @Override
    public String rejectionOf(String json) {
        return "unknown priority policy: " + json;
    }
}
