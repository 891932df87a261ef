package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Asks a service whether a client may connect.
 *
 * @param subject whom the request is about: the issuer of the answer
 * @param user a key made for this login, which the answer has to be about
 * @param credentials what the client has sent
 * @param server the server that asks
 * @param seconds the time now, since 1970
 * @param expires when the client will have given up
 */
record LoginRequest(
        String subject, String user, Credentials credentials, ServerDescription server, long seconds, long expires) {
    /**
     * A server, as the service sees it.
     *
     * @param version the nats-server version that it is compatible with
     * @param xkey its public curve key; null if nothing is encrypted
     */
    record ServerDescription(
            String name,
            String host,
            String id,
            String version,
            @Nullable String xkey) {}

    private static final String AUDIENCE = "nats-authorization-request";

    void write(JsonGenerator json) {
        json.writeStringProperty("aud", AUDIENCE);
        json.writeNumberProperty("exp", expires);
        json.writeNumberProperty("iat", seconds);
        json.writeStringProperty("sub", subject);
        json.writeObjectPropertyStart("nats");
        json.writeObjectPropertyStart("server_id");
        json.writeStringProperty("name", server.name());
        json.writeStringProperty("host", server.host());
        json.writeStringProperty("id", server.id());
        json.writeStringProperty("version", server.version());
        writeIfGiven(json, "xkey", server.xkey());
        json.writeEndObject();
        json.writeStringProperty("user_nkey", user);
        writeClient(json);
        writeConnect(json);
        json.writeStringProperty("type", "authorization_request");
        json.writeNumberProperty("version", 2);
        json.writeEndObject();
    }

    private void writeClient(JsonGenerator json) {
        ClientDetails client = credentials.client();
        json.writeObjectPropertyStart("client_info");
        json.writeStringProperty("host", client.address());
        json.writeNumberProperty("id", client.id());
        writeIfGiven(json, "user", credentials.displayName());
        writeIfGiven(json, "name", client.name());
        json.writeStringProperty("kind", "Client");
        json.writeStringProperty(
                "type",
                switch (credentials.type()) {
                    case STANDARD -> "nats";
                    case LEAFNODE_WS -> "leafnode";
                    default -> credentials.type().name().toLowerCase(Locale.ROOT);
                });
        writeIfGiven(json, "nonce", credentials.nonce());
        json.writeEndObject();
    }

    private void writeConnect(JsonGenerator json) {
        ClientDetails client = credentials.client();
        json.writeObjectPropertyStart("connect_opts");
        writeIfGiven(json, "jwt", credentials.jwt());
        writeIfGiven(json, "nkey", credentials.nkey());
        writeIfGiven(json, "sig", credentials.sig());
        writeIfGiven(json, "auth_token", credentials.token());
        writeIfGiven(json, "user", credentials.user());
        writeIfGiven(json, "pass", credentials.pass());
        writeIfGiven(json, "name", client.name());
        writeIfGiven(json, "lang", client.language());
        writeIfGiven(json, "version", client.version());
        json.writeNumberProperty("protocol", client.protocol());
        json.writeEndObject();
    }

    private static void writeIfGiven(JsonGenerator json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }
}
