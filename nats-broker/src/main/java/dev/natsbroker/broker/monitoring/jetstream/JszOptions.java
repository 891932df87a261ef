package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.monitoring.Query;

/**
 * The options of a {@code /jsz} request.
 *
 * @param account only this account in detail; empty for those of {@code accounts}
 * @param accounts whether accounts are shown in detail
 * @param streams whether their streams are
 * @param consumers whether consumers of the streams are
 * @param directConsumers whether consumers are shown that feed other streams
 * @param config whether configurations are shown
 * @param raft whether the response says how many streams and consumers are led here, and names their groups
 * @param metaLeaderOnly whether only the meta leader answers
 * @param streamLeaderOnly whether only streams are shown that this server leads
 * @param disk whether the free space of the disk is shown
 */
record JszOptions(
        String account,
        boolean accounts,
        boolean streams,
        boolean consumers,
        boolean directConsumers,
        boolean config,
        boolean raft,
        boolean metaLeaderOnly,
        boolean streamLeaderOnly,
        long offset,
        long limit,
        boolean disk,
        StreamSelection selection) {
    private static final long DEFAULT_LIMIT = 1024;

    static JszOptions of(Query query) {
        boolean accounts = query.flag("accounts");
        boolean streams = query.flag("streams");
        boolean consumers = query.flag("consumers");
        boolean directConsumers = query.flag("direct-consumers");
        boolean config = query.flag("config");
        long offset = query.integer("offset");
        long limit = query.integer("limit");
        boolean metaLeaderOnly = query.flag("leader-only");
        boolean raft = query.flag("raft");
        boolean streamLeaderOnly = query.flag("stream-leader-only");
        String account = query.text("acc");
        boolean withStreams = streams || consumers;
        return new JszOptions(
                account,
                accounts || withStreams && account.isEmpty(),
                withStreams,
                consumers,
                directConsumers,
                config,
                raft,
                metaLeaderOnly,
                streamLeaderOnly,
                Math.max(0, offset),
                limit <= 0 ? DEFAULT_LIMIT : limit,
                query.flag("disk"),
                new StreamSelection(query));
    }
}
