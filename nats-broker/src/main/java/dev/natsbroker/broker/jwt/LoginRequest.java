package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.TlsDetails;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.SignedUser;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
            @OmitEmpty @Nullable String cluster,
            @OmitEmpty List<String> tags,
            @OmitEmpty @Nullable String xkey) {}

    private static final String AUDIENCE = "nats-authorization-request";
    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});

    JsonObject claims() {
        JsonObject nats = new JsonObject()
                .with("server_id", server)
                .with("user_nkey", user)
                .with("client_info", client())
                .with("connect_opts", connect())
                .withNonNull("client_tls", tls())
                .with("type", "authorization_request")
                .with("version", 2);
        return new JsonObject()
                .with("aud", AUDIENCE)
                .with("exp", expires)
                .with("iat", seconds)
                .with("sub", subject)
                .with("nats", nats);
    }

    private JsonObject client() {
        ClientDetails client = credentials.client();
        JsonObject json = new JsonObject()
                .with("host", client.address())
                .with("id", client.id())
                .withNonEmpty("user", userName())
                .withNonEmpty("name", client.name());
        SignedUser signed = entry == null ? null : entry.signed();
        if (signed != null) {
            json.withNonEmpty("tags", signed.tags()).withNonEmpty("name_tag", signed.name());
        }
        if (credentials.isOfLeafNode()) {
            json.with("kind", "Leafnode");
        } else {
            json.with("kind", "Client")
                    .with("type", credentials.type().clientType())
                    .withNonEmpty("mqtt_id", client.mqttClient());
        }
        return json.withNonEmpty("nonce", credentials.sig() == null ? null : credentials.nonce());
    }

    private @Nullable String userName() {
        boolean isNamed = credentials.nkey() != null || credentials.user() != null;
        return isNamed || entry == null ? credentials.displayName() : entry.name();
    }

    private @Nullable JsonObject tls() {
        TlsDetails tls = credentials.client().tls();
        if (tls == null) {
            return null;
        }
        List<String> chain =
                tls.verifiedChain().get().stream().map(LoginRequest::pem).toList();
        return new JsonObject()
                .with("version", tls.version().replace("TLSv", ""))
                .with("cipher", tls.cipherSuite())
                .withNonNull("verified_chains", chain.isEmpty() ? null : List.of(chain));
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + PEM.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("A verified certificate has no encoding", e);
        }
    }

    private JsonObject connect() {
        ClientDetails client = credentials.client();
        return new JsonObject()
                .withNonEmpty("jwt", credentials.jwt())
                .withNonEmpty("nkey", credentials.nkey())
                .withNonEmpty("sig", credentials.sig())
                .withNonEmpty("auth_token", credentials.token())
                .withNonEmpty("user", credentials.user())
                .withNonEmpty("pass", credentials.pass())
                .withNonEmpty("name", client.name())
                .withNonEmpty("lang", client.language())
                .withNonEmpty("version", client.version())
                .with("protocol", client.protocol());
    }
}
