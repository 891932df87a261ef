package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.InvalidNKeyException;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * What somebody has signed about a key: a JWT in three parts, whose signature was found right. Immutable.
 *
 * @param issuer the public key that has signed
 * @param subject the public key that it is about
 * @param audience whom it is for; empty for anybody
 * @param name a name for people
 * @param issuedAt when it was signed, in seconds since 1970
 * @param notBefore from when it holds, 0 for always
 * @param expires until when it holds, 0 for always
 * @param nats the fields that only NATS knows
 */
record Token(
        String issuer,
        String subject,
        String audience,
        String name,
        long issuedAt,
        long notBefore,
        long expires,
        JsonNode nats) {
    private static final String ALGORITHM = "ed25519-nkey";
    private static final int LENGTH_MAX = 1 << 20;

    /** The kinds of tokens, with the key that each is about. */
    enum Kind {
        OPERATOR(NKey.Type.OPERATOR),
        ACCOUNT(NKey.Type.ACCOUNT),
        USER(NKey.Type.USER),
        ACTIVATION(NKey.Type.ACCOUNT),
        /** A request of an operator. Those of {@code nsc} name no type. */
        GENERIC(NKey.Type.OPERATOR),
        /** The answer of a service that decides who may connect. */
        AUTHORIZATION_RESPONSE(NKey.Type.USER);

        private final NKey.Type subject;

        Kind(NKey.Type subject) {
            this.subject = subject;
        }
    }

    /**
     * Reads a token and checks its signature, but neither who has signed it nor its times.
     *
     * @throws InvalidTokenException if it is no such token
     */
    static Token read(String text, Kind kind) {
        Token token = readAgain(text, kind);
        token.requireSignature(parts(text));
        return token;
    }

    /**
     * Reads the token of an account that somebody has sent.
     *
     * @param account the account that it has to be about; null for any
     * @throws IllegalArgumentException if it is no such token
     */
    static Token readAccount(@Nullable String account, String text) {
        Token token;
        try {
            token = read(text, Kind.ACCOUNT);
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (account != null && !account.equals(token.subject())) {
            throw new IllegalArgumentException("subject does not match jwt content");
        }
        return token;
    }

    /** Reads a token whose signature was found right before: checking it again for many clients would hold up their event loops. */
    static Token readAgain(String text, Kind kind) {
        if (text.length() > LENGTH_MAX) {
            throw new InvalidTokenException(
                    "token size " + text.length() + " exceeds maximum of " + LENGTH_MAX + " bytes: token too large");
        }
        String[] parts = parts(text);
        if (parts.length != 3) {
            throw new InvalidTokenException("expected 3 chunks");
        }
        JsonNode header = json(parts[0]);
        if (!header.path("alg").asString("").equals(ALGORITHM)) {
            throw new InvalidTokenException("the algorithm is not " + ALGORITHM);
        }
        JsonNode claims = json(parts[1]);
        ClaimShapes.require(claims);
        Token token = new Token(
                claims.path("iss").asString(""),
                claims.path("sub").asString(""),
                claims.path("aud").asString(""),
                claims.path("name").asString(""),
                claims.path("iat").asLong(0),
                claims.path("nbf").asLong(0),
                claims.path("exp").asLong(0),
                claims.path("nats"));
        token.requireKind(kind);
        return token;
    }

    private static String[] parts(String text) {
        return text.strip().split("\\.", -1);
    }

    private static JsonNode json(String part) {
        try {
            JsonNode node = GoJson.tree(Base64.getUrlDecoder().decode(part));
            if (node.isObject()) {
                return node;
            }
        } catch (IllegalArgumentException | JacksonException e) {
            // below, with what is no object
        }
        throw new InvalidTokenException("a part is no JSON object in base64");
    }

    private void requireSignature(String[] parts) {
        byte[] signature = NKey.decodeSignature(parts[2]);
        byte[] signed = (parts[0] + '.' + parts[1]).getBytes(StandardCharsets.US_ASCII);
        try {
            if (signature == null || !NKey.ofPublicKey(issuer).verify(signed, signature)) {
                throw new InvalidTokenException("the signature is not that of the issuer");
            }
        } catch (InvalidNKeyException e) {
            throw new InvalidTokenException("the issuer is no public key");
        }
    }

    void requireKind(Kind kind) {
        String found = nats.path("type").asString("");
        boolean isOfKind = found.equalsIgnoreCase(kind.name()) || kind == Kind.GENERIC && found.isEmpty();
        if (!isOfKind || !NKey.isPublicKey(kind.subject, subject)) {
            throw new InvalidTokenException("expected a token of type "
                    + kind.name().toLowerCase(Locale.ROOT) + ", not " + (found.isEmpty() ? "one without type" : found));
        }
    }

    /** Whether it holds at this time, in seconds since 1970. */
    boolean isValidAt(long seconds) {
        return seconds >= notBefore && !isExpiredAt(seconds);
    }

    boolean isExpiredAt(long seconds) {
        return expires != 0 && seconds >= expires;
    }
}
