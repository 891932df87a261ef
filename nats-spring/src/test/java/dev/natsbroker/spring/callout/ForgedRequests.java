package dev.natsbroker.spring.callout;

import io.nats.client.NKey;
import io.nats.client.support.JsonValue;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** What is no request of a server, though it may look like one. */
final class ForgedRequests {
    private ForgedRequests() {}

    /** One that a server might have sent. */
    static String good() throws Exception {
        NKey server = NKey.createServer(new SecureRandom());
        return request(server, String.valueOf(server.getPublicKey()), "nats-authorization-request", Instant.now());
    }

    /** The login of {@code user} at a server whose clock is {@code ahead}, and which has rounded its timeout to {@code seconds}. */
    static String login(String user, Duration ahead, long seconds) throws Exception {
        NKey server = NKey.createServer(new SecureRandom());
        Instant issued = Instant.now().plus(ahead);
        Map<String, JsonValue> claims = claims(
                server,
                String.valueOf(server.getPublicKey()),
                "nats-authorization-request",
                issued.plusSeconds(seconds));
        claims.put("iat", new JsonValue(issued.getEpochSecond()));
        claims.get("nats").map.put("connect_opts", new JsonValue(Map.of("user", new JsonValue(user))));
        return SignedToken.write(server, claims);
    }

    static String[] all() throws Exception {
        NKey server = NKey.createServer(new SecureRandom());
        NKey other = NKey.createServer(new SecureRandom());
        String id = String.valueOf(server.getPublicKey());
        String good = request(server, id, "nats-authorization-request", Instant.now());
        String[] parts = good.split("\\.");
        String foreign = request(other, id, "nats-authorization-request", Instant.now());
        return new String[] {
            "",
            "nonsense",
            "a.b.c",
            parts[0] + "." + parts[1] + ".",
            parts[0] + "." + parts[1] + "." + foreign.split("\\.")[2],
            foreign,
            request(server, id, "somebody", Instant.now()),
            request(server, id, "nats-authorization-request", Instant.now().minusSeconds(3600))
        };
    }

    /** Signed by {@code signer}, in the name of {@code serverId}. */
    private static String request(NKey signer, String serverId, String audience, Instant expires) throws Exception {
        return SignedToken.write(signer, claims(signer, serverId, audience, expires));
    }

    private static Map<String, JsonValue> claims(NKey signer, String serverId, String audience, Instant expires)
            throws Exception {
        Map<String, JsonValue> nats = new HashMap<>();
        nats.put("type", new JsonValue("authorization_request"));
        nats.put("user_nkey", new JsonValue("UABC"));
        nats.put("server_id", new JsonValue(Map.of("id", new JsonValue(serverId))));
        Map<String, JsonValue> claims = new HashMap<>();
        claims.put("iss", new JsonValue(String.valueOf(signer.getPublicKey())));
        claims.put("sub", new JsonValue(CalloutFixture.ISSUER.getPublicKey()));
        claims.put("aud", new JsonValue(audience));
        claims.put("exp", new JsonValue(expires.getEpochSecond()));
        claims.put("nats", new JsonValue(nats));
        return claims;
    }
}
