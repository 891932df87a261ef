package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Signs the JWTs that the server issues.
 *
 * @param server its key, with the seed
 */
record TokenSigner(NKey server) {
    private static final String HEADER =
            encode("{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}".getBytes(StandardCharsets.UTF_8));

    /** A JWT with these claims beside {@code iss}. */
    String sign(JsonObject claims) {
        byte[] json =
                GoJson.compact(new JsonObject().with("iss", server.publicKey()).inline(claims));
        String signed = HEADER + '.' + encode(json);
        return signed + '.' + encode(server.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
