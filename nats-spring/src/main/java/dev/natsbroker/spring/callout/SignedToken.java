package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.listener.method.InvalidMessageException;
import io.nats.client.NKey;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes NATS JWTs, which are signed with an NKey whose public key is the issuer. */
final class SignedToken {
    private static final String ALGORITHM = "ed25519-nkey";
    private static final String HEADER = encode("{\"typ\":\"JWT\",\"alg\":\"" + ALGORITHM + "\"}");

    private SignedToken() {}

    /**
     * Verifies the issuer's signature and returns the token's claims.
     *
     * @throws InvalidMessageException if the input is not a JWT, or the signature is invalid
     */
    static JsonValue read(byte[] text) {
        String[] parts = partsOf(text);
        JsonValue header = json(parts[0]);
        if (!ALGORITHM.equalsIgnoreCase(JsonValueUtils.readString(header, "alg"))) {
            throw invalid("it is not signed with " + ALGORITHM, null);
        }
        JsonValue claims = json(parts[1]);
        String issuer = JsonValueUtils.readString(claims, "iss", "");
        if (!NkeySignature.isValid(issuer, parts[0] + "." + parts[1], parts[2])) {
            throw invalid("its signature is not that of its issuer", null);
        }
        return claims;
    }

    /**
     * Returns what a token claims, which anybody may have written.
     *
     * @throws InvalidMessageException if the input is not a JWT
     */
    static JsonValue readUnverified(byte[] text) {
        return json(partsOf(text)[1]);
    }

    private static String[] partsOf(byte[] text) {
        String[] parts = new String(text, StandardCharsets.US_ASCII).split("\\.", -1);
        if (parts.length != 3) {
            throw invalid("it is not a JWT", null);
        }
        return parts;
    }

    static InvalidMessageException invalid(String why, @Nullable Exception cause) {
        return new InvalidMessageException("Ignoring an invalid authorization request: " + why, cause);
    }

    private static JsonValue json(String part) {
        try {
            return JsonParser.parse(Base64.getUrlDecoder().decode(part));
        } catch (IllegalArgumentException | JsonParseException e) {
            throw invalid("it is not a JWT", e);
        }
    }

    /** Creates a token with the given claims, signed with the key. */
    static String write(NKey signer, Map<String, JsonValue> claims) {
        String signed = HEADER + "." + encode(new JsonValue(claims).toJson());
        try {
            byte[] signature = signer.sign(signed.getBytes(StandardCharsets.US_ASCII));
            return signed + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("The issuer's key cannot sign", e);
        }
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}
