package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.InterestStats;
import java.time.Instant;
import java.util.List;

/**
 * The page {@code /subsz}: the subscriptions.
 *
 * @param total subscriptions that match the query, before paging; 0 if they were not requested
 */
record Subsz(
        String serverId,
        Instant now,
        @Inline InterestStats stats,
        int total,
        long offset,
        long limit,
        @OmitEmpty List<SubscriptionDetail> subscriptionsList) {}
