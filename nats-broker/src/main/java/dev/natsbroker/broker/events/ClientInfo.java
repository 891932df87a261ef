package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import java.util.Map;

/**
 * The client whose request caused an advisory.
 *
 * @param json the JSON object that describes the client
 */
public record ClientInfo(String json) implements JsonWritable {
    /**
     * A client of this server.
     *
     * @param served the account whose API was called; differs from the client's account if that imports the API
     * @param cluster the name of the server's cluster; empty if it has none
     */
    public static ClientInfo of(SenderInfo client, String served, String server, String cluster) {
        JsonObject place = new JsonObject()
                .withNonEmpty("rtt", client.roundTripNanos())
                .with("server", server)
                .withNonEmpty("cluster", cluster);
        if (!served.equals(client.account())) {
            // The users of this account may not see the details of a client of another.
            return of(new JsonObject()
                    .with("acc", client.account())
                    .with("svc", served)
                    .inline(place));
        }
        JsonObject json = client.toJson(served, null).inline(place);
        SignedUser signed = client.signed();
        if (signed != null) {
            // Not the JWT itself, because any user of the account may read advisories.
            json.withNonEmpty("issuer_key", signed.issuerKey())
                    .withNonEmpty("name_tag", signed.name())
                    .withNonEmpty("tags", signed.tags());
        }
        return of(json.with("kind", "Client").with("client_type", client.type()));
    }

    /** A sender of which only the account is known: a client of a leaf node, a mirror, a source. */
    public static ClientInfo ofAccount(String account) {
        return of(Map.of("acc", account));
    }

    private static ClientInfo of(Object members) {
        return new ClientInfo(GoJson.compactText(members));
    }

    @Override
    public Object asJson() {
        return new RawJson(json);
    }
}
