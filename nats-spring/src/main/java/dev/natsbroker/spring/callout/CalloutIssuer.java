package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.support.BouncyCastle;
import io.nats.client.NKey;
import io.nats.client.NUID;
import io.nats.client.support.JsonValue;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The account key that signs the responses of an auth callout service; the server configuration names its public key as {@code issuer}. It may
 * also have a curve key, configured on the server as {@code xkey}, to encrypt requests and responses. Immutable. {@code toString()} reveals no
 * secrets.
 *
 * @since 0.2.0
 */
public final class CalloutIssuer {
    private static final int CLAIMS_VERSION = 2;

    private final NKey key;
    private final String publicKey;
    private final @Nullable Xkey xkey;
    private final Clock clock;

    private CalloutIssuer(NKey key, String publicKey, @Nullable Xkey xkey, Clock clock) {
        this.key = key;
        this.publicKey = publicKey;
        this.xkey = xkey;
        this.clock = clock;
    }

    /**
     * Creates an issuer from the given seed.
     *
     * @param seed of an account key ({@code SA…}), as {@code nsc generate nkey --account} and {@code nk -gen account} print it
     * @throws IllegalArgumentException if the seed is invalid; the exception message does not contain it
     */
    public static CalloutIssuer ofSeed(String seed) {
        return ofSeed(seed, Clock.systemUTC());
    }

    static CalloutIssuer ofSeed(String seed, Clock clock) {
        BouncyCastle.avoidNativeCode();
        try {
            NKey key = NKey.fromSeed(seed.trim().toCharArray());
            if (key.getType() == NKey.Type.ACCOUNT) {
                return new CalloutIssuer(key, String.valueOf(key.getPublicKey()), null, clock);
            }
        } catch (RuntimeException | GeneralSecurityException | IOException e) {
            // Not chained as the cause: its message might quote the seed.
        }
        throw new IllegalArgumentException(
                "The issuer of a callout service needs the seed of an account key: it begins with"
                        + " SA, and 'nk -gen account' prints one");
    }

    /**
     * Returns a copy with a curve key, for servers that encrypt their requests.
     *
     * @param seed of a curve key ({@code SX…}), as {@code nk -gen curve} prints it
     * @throws IllegalArgumentException if the seed is invalid; the exception message does not contain it
     */
    public CalloutIssuer withXkeySeed(String seed) {
        try {
            return withXkey(Xkey.ofSeed(seed));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("Encrypted requests need the seed of a curve key: it begins with SX, and"
                    + " 'nk -gen curve' prints one");
        }
    }

    CalloutIssuer withXkey(Xkey newXkey) {
        return new CalloutIssuer(key, publicKey, newXkey, clock);
    }

    /** The public curve key ({@code X…}), for the server's configuration; null without one. */
    public @Nullable String getPublicXkey() {
        return xkey == null ? null : xkey.publicKey();
    }

    /** The public key ({@code A…}), for the server's configuration. */
    public String getPublicKey() {
        return publicKey;
    }

    Clock clock() {
        return clock;
    }

    /**
     * Decrypts a request.
     *
     * @param sender public curve key of the server; null if the request is not encrypted
     */
    byte[] open(byte[] request, @Nullable String sender) {
        if (sender == null) {
            return request;
        }
        if (xkey == null) {
            throw SignedToken.invalid(
                    "it is encrypted; set nats.auth-callout.xkey-seed to the seed of the xkey in the server's auth_callout",
                    null);
        }
        try {
            return xkey.open(request, sender);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw SignedToken.invalid(
                    "it cannot be decrypted; the xkey in the server's auth_callout must be " + xkey.publicKey(), e);
        }
    }

    /** Encrypts a response for the receiver, if there is one. */
    byte[] seal(byte[] answer, @Nullable String receiver) {
        return xkey == null || receiver == null ? answer : xkey.seal(answer, receiver);
    }

    /** Creates the signed response to a request. */
    String answer(AuthRequest request, AuthDecision decision) {
        Map<String, JsonValue> nats = new LinkedHashMap<>();
        switch (decision) {
            case AuthorizedUser user -> nats.put("jwt", new JsonValue(token(request, user)));
            case AuthDecision.Refusal refusal -> nats.put("error", new JsonValue(refusal.reason()));
        }
        Map<String, JsonValue> claims = claims(request.userKey());
        claims.put("aud", new JsonValue(request.server().id()));
        return sign(claims, nats, "authorization_response");
    }

    private String token(AuthRequest request, AuthorizedUser user) {
        Map<String, JsonValue> claims = claims(request.userKey());
        claims.put("aud", new JsonValue(user.account()));
        if (user.name() != null) {
            claims.put("name", new JsonValue(user.name()));
        }
        Instant expires = user.expires();
        if (expires != null) {
            // The server treats zero or less as "never expires".
            claims.put("exp", new JsonValue(Math.max(1, expires.getEpochSecond())));
        }
        return sign(claims, grants(user), "user");
    }

    private static Map<String, JsonValue> grants(AuthorizedUser user) {
        Map<String, JsonValue> nats = new LinkedHashMap<>();
        nats.put("pub", rules(user.publish()));
        nats.put("sub", rules(user.subscribe()));
        AuthorizedUser.Responses responses = user.responses();
        if (responses != null) {
            nats.put(
                    "resp",
                    new JsonValue(Map.of(
                            "max", new JsonValue(responses.max()),
                            "ttl", new JsonValue(responses.within().toNanos()))));
        }
        nats.put("subs", new JsonValue(user.limits().subscriptions()));
        nats.put("data", new JsonValue(-1));
        nats.put("payload", new JsonValue(user.limits().payload()));
        return nats;
    }

    private static JsonValue rules(AuthorizedUser.SubjectRules rules) {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        putIfAny(fields, "allow", rules.allow());
        putIfAny(fields, "deny", rules.deny());
        return new JsonValue(fields);
    }

    private static void putIfAny(Map<String, JsonValue> fields, String name, List<String> subjects) {
        if (!subjects.isEmpty()) {
            fields.put(name, new JsonValue(subjects.stream().map(JsonValue::new).toList()));
        }
    }

    private Map<String, JsonValue> claims(String subject) {
        Map<String, JsonValue> claims = new LinkedHashMap<>();
        claims.put("jti", new JsonValue(NUID.nextGlobal()));
        claims.put("iat", new JsonValue(clock.instant().getEpochSecond()));
        claims.put("iss", new JsonValue(publicKey));
        claims.put("sub", new JsonValue(subject));
        return claims;
    }

    private String sign(Map<String, JsonValue> claims, Map<String, JsonValue> nats, String type) {
        nats.put("type", new JsonValue(type));
        nats.put("version", new JsonValue(CLAIMS_VERSION));
        claims.put("nats", new JsonValue(nats));
        return SignedToken.write(key, claims);
    }

    @Override
    public String toString() {
        return "CalloutIssuer[" + publicKey + "]";
    }
}
