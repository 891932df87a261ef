package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.mapOf;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/**
 * The JetStream usage of an account. Immutable.
 *
 * @param totals the usage over all tiers
 * @param domain the server's JetStream domain
 * @param api the account's API statistics
 * @param tiers the usage by tier name, if its limits are tiered
 */
public record AccountInfo(AccountTier totals, String domain, ApiStats api, Map<String, AccountTier> tiers)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<AccountInfo, Void> FIELDS = JsonFields.<AccountInfo, Void>of()
            .include(AccountTier.FIELDS, AccountInfo::totals, none -> none)
            .optional("domain", TEXT, AccountInfo::domain)
            .field("api", ApiStats.JSON, AccountInfo::api)
            .optional("tiers", mapOf(AccountTier.JSON), AccountInfo::tiers)
            .build();

    public AccountInfo {
        tiers = Map.copyOf(tiers);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
