package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.TlsDetails;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.message.SignedUser;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * An auth callout request.
 *
 * @param subject the subject of the request, which is the issuer of the response
 * @param user a key generated for this login, which must be the subject of the response
 * @param credentials what the client has sent
 * @param entry the user whose JWT it has presented; null outside of operator mode
 * @param server the requesting server
 * @param seconds the time now, since 1970
 * @param expires when the client will have timed out
 */
record LoginRequest(
        String subject,
        String user,
        Credentials credentials,
        @Nullable UserIdentity entry,
        ServerDescription server,
        long seconds,
        long expires) {
    /**
     * A server, as the service sees it.
     *
     * @param version the nats-server version that it is compatible with
     * @param cluster null if it is standalone
     * @param xkey its public curve key; null if nothing is encrypted
     */
    record ServerDescription(
            String name,
            String host,
            String id,
            String version,
            @Nullable String cluster,
            List<String> tags,
            @Nullable String xkey) {}

    private static final String AUDIENCE = "nats-authorization-request";
    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});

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
        writeIfGiven(json, "cluster", server.cluster());
        writeIfGiven(json, "tags", server.tags());
        writeIfGiven(json, "xkey", server.xkey());
        json.writeEndObject();
        json.writeStringProperty("user_nkey", user);
        writeClient(json);
        writeConnect(json);
        writeTls(json);
        json.writeStringProperty("type", "authorization_request");
        json.writeNumberProperty("version", 2);
        json.writeEndObject();
    }

    private void writeClient(JsonGenerator json) {
        ClientDetails client = credentials.client();
        json.writeObjectPropertyStart("client_info");
        json.writeStringProperty("host", client.address());
        json.writeNumberProperty("id", client.id());
        writeIfGiven(json, "user", userName());
        writeIfGiven(json, "name", client.name());
        SignedUser signed = entry == null ? null : entry.signed();
        if (signed != null) {
            writeIfGiven(json, "tags", signed.tags());
            writeIfGiven(json, "name_tag", signed.name());
        }
        if (credentials.isOfLeafNode()) {
            json.writeStringProperty("kind", "Leafnode");
        } else {
            json.writeStringProperty("kind", "Client");
            json.writeStringProperty("type", credentials.type().clientType());
            writeIfGiven(json, "mqtt_id", client.mqttClient());
        }
        if (credentials.sig() != null) {
            writeIfGiven(json, "nonce", credentials.nonce());
        }
        json.writeEndObject();
    }

    private @Nullable String userName() {
        boolean isNamed = credentials.nkey() != null || credentials.user() != null;
        return isNamed || entry == null ? credentials.displayName() : entry.name();
    }

    private void writeTls(JsonGenerator json) {
        TlsDetails tls = credentials.client().tls();
        if (tls == null) {
            return;
        }
        json.writeObjectPropertyStart("client_tls");
        json.writeStringProperty("version", tls.version().replace("TLSv", ""));
        json.writeStringProperty("cipher", tls.cipherSuite());
        List<X509Certificate> chain = tls.verifiedChain().get();
        if (!chain.isEmpty()) {
            json.writeArrayPropertyStart("verified_chains");
            json.writeStartArray();
            chain.forEach(certificate -> json.writeString(pem(certificate)));
            json.writeEndArray();
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + PEM.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("A verified certificate has no encoding", e);
        }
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

    private static void writeIfGiven(JsonGenerator json, String name, List<String> values) {
        if (!values.isEmpty()) {
            json.writeArrayPropertyStart(name);
            values.forEach(json::writeString);
            json.writeEndArray();
        }
    }

    private static void writeIfGiven(JsonGenerator json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }
}
