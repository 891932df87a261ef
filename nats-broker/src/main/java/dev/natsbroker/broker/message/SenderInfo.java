package dev.natsbroker.broker.message;

import dev.natsbroker.broker.json.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a message as advisories show it.
 *
 * @param start when it connected
 * @param host its address
 * @param id its connection id
 * @param type how it is connected, {@code nats}, {@code websocket} or {@code mqtt}; {@link #LEAF_NODE} if it is not a client
 * @param account its account
 * @param user its user name, if it has one
 * @param name the name in its CONNECT
 * @param language the language of its client library
 * @param version the version of its client library
 * @param roundTripNanos the last measured round-trip time, 0 if none
 * @param signed the claims of its JWT; null outside of operator mode
 * @param mqttClient its MQTT client identifier; null for other protocols
 */
public record SenderInfo(
        Instant start,
        String host,
        long id,
        String type,
        String account,
        @Nullable String user,
        @Nullable String name,
        @Nullable String language,
        @Nullable String version,
        long roundTripNanos,
        @Nullable SignedUser signed,
        @Nullable String mqttClient) {
    /** The type of a leaf node, which is empty. */
    public static final String LEAF_NODE = "";

    /** Returns a copy with the given round-trip time. */
    public SenderInfo withRoundTrip(long nanos) {
        return new SenderInfo(start, host, id, type, account, user, name, language, version, nanos, signed, mqttClient);
    }

    /** The display name of the account. */
    public String accountName() {
        return signed == null ? account : signed.accountName();
    }

    /**
     * The members with which nats-server begins each description of a client.
     *
     * @param shownAccount the account that it is shown in
     * @param service the account through which its request came, if it is another one
     */
    public JsonObject toJson(String shownAccount, @Nullable String service) {
        return new JsonObject()
                .with("start", start)
                .with("host", host)
                .with("id", id)
                .with("acc", shownAccount)
                .withNonEmpty("svc", service)
                .withNonEmpty("user", user)
                .withNonEmpty("name", name)
                .withNonEmpty("lang", language)
                .withNonEmpty("ver", version);
    }
}
