package dev.natsbroker.broker.cluster;

import org.jspecify.annotations.Nullable;

/** A subscription on another server, for monitoring. */
public record PeerSubscription(
        String account, String subject, @Nullable String queue) {}
