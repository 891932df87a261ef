package dev.natsbroker.broker.cluster;

import org.jspecify.annotations.Nullable;

/** What somebody on another server listens to, for monitoring. */
public record PeerSubscription(
        String account, String subject, @Nullable String queue) {}
