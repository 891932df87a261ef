package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The client whose request caused an advisory.
 *
 * @param json the JSON object that describes the client
 */
public record ClientInfo(String json) {
    /**
     * A client of this server.
     *
     * @param served the account whose API was called; differs from the client's account if that imports the API
     * @param cluster the name of the server's cluster; empty if it has none
     */
    public static ClientInfo of(SenderInfo client, String served, String server, String cluster) {
        if (!served.equals(client.account())) {
            return ofImporter(client, served, server, cluster);
        }
        return new ClientInfo(GoJson.compactText((JsonWritable) json -> {
            json.writeStartObject();
            json.writeStringProperty("start", GoJson.text(client.start()));
            json.writeStringProperty("host", client.host());
            json.writeNumberProperty("id", client.id());
            json.writeStringProperty("acc", client.account());
            writeIfGiven(json, "user", client.user());
            writeIfGiven(json, "name", client.name());
            writeIfGiven(json, "lang", client.language());
            writeIfGiven(json, "ver", client.version());
            if (client.roundTripNanos() != 0) {
                json.writeNumberProperty("rtt", client.roundTripNanos());
            }
            json.writeStringProperty("server", server);
            writeIfGiven(json, "cluster", cluster);
            writeToken(json, client.signed());
            json.writeStringProperty("kind", "Client");
            json.writeStringProperty("client_type", client.type());
            json.writeEndObject();
        }));
    }

    /** Hides the details of a client of another account from the users of this account. */
    private static ClientInfo ofImporter(SenderInfo client, String served, String server, String cluster) {
        return new ClientInfo(GoJson.compactText((JsonWritable) json -> {
            json.writeStartObject();
            json.writeStringProperty("acc", client.account());
            json.writeStringProperty("svc", served);
            if (client.roundTripNanos() != 0) {
                json.writeNumberProperty("rtt", client.roundTripNanos());
            }
            json.writeStringProperty("server", server);
            writeIfGiven(json, "cluster", cluster);
            json.writeEndObject();
        }));
    }

    /** A sender of which only the account is known: a client of a leaf node, a mirror, a source. */
    public static ClientInfo ofAccount(String account) {
        return new ClientInfo("{\"acc\":" + GoJson.compactText(account) + '}');
    }

    /** Writes it as the field {@code client}. */
    void writeField(JsonGenerator out) {
        out.writeName("client");
        out.writeRawValue(json);
    }

    /** Omits the JWT itself, because any user of the account may read advisories. */
    private static void writeToken(JsonGenerator json, @Nullable SignedUser signed) {
        if (signed != null) {
            writeIfGiven(json, "issuer_key", signed.issuerKey());
            writeIfGiven(json, "name_tag", signed.name());
            if (!signed.tags().isEmpty()) {
                json.writePOJOProperty("tags", signed.tags());
            }
        }
    }

    private static void writeIfGiven(JsonGenerator json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }
}
