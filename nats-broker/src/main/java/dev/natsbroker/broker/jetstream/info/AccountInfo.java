package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import java.util.Map;

/**
 * The JetStream usage of an account. Immutable.
 *
 * @param totals the usage over all tiers
 * @param domain the server's JetStream domain
 * @param api the account's API statistics
 * @param tiers the usage by tier name, if its limits are tiered
 */
public record AccountInfo(
        @Inline AccountTier totals,
        @OmitEmpty String domain,
        ApiStats api,
        @OmitEmpty Map<String, AccountTier> tiers) {

    public AccountInfo {
        tiers = Map.copyOf(tiers);
    }
}
