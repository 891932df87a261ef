package dev.natsbroker.autoconfigure.broker;

import io.nats.client.NKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;

/** The JWTs of operators, accounts and users, without limits. */
final class Jwts {
    private Jwts() {}

    static String key(NKey pair) throws GeneralSecurityException, IOException {
        return String.valueOf(pair.getPublicKey());
    }

    static String operator(NKey operator) throws GeneralSecurityException, IOException {
        return signed(operator, operator, "\"type\":\"operator\"");
    }

    static String account(NKey account, NKey operator) throws GeneralSecurityException, IOException {
        return signed(
                account,
                operator,
                "\"type\":\"account\",\"limits\":{\"subs\":-1,\"conn\":-1,\"data\":-1,\"payload\":-1}");
    }

    /** The JWT is enough to log in. */
    static String bearer(NKey user, NKey account) throws GeneralSecurityException, IOException {
        return signed(user, account, "\"type\":\"user\",\"bearer_token\":true,\"subs\":-1,\"data\":-1,\"payload\":-1");
    }

    private static String signed(NKey subject, NKey issuer, String claims)
            throws GeneralSecurityException, IOException {
        String body = "{\"iat\":1,\"iss\":\"%s\",\"sub\":\"%s\",\"nats\":{%s,\"version\":2}}"
                .formatted(key(issuer), key(subject), claims);
        String content = encode(bytes("{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}")) + "." + encode(bytes(body));
        return content + "." + encode(issuer.sign(bytes(content)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
