package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.InvalidNKeyException;
import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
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
 * @param nats the fields that only NATS knows: those of {@link ClaimShapes}, in the form of version 2 whatever the version of the JWT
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
    private static final int LENGTH_MAX = 1 << 20;

    /** The kinds of tokens, with the key that each is about, and the keys that may sign it. */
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

        void requireType(String found) {
            if (!found.equals(type()) && !(this == GENERIC && found.isEmpty())) {
                throw new InvalidTokenException("expected a token of type " + type() + ", not "
                        + (found.isEmpty() ? "one without type" : found));
            }
        }

        private String type() {
            return name().toLowerCase(Locale.ROOT);
        }

        private boolean maySign(String issuer) {
            return switch (this) {
                case OPERATOR -> NKey.isPublicKey(NKey.Type.OPERATOR, issuer);
                case USER, AUTHORIZATION_RESPONSE -> NKey.isPublicKey(NKey.Type.ACCOUNT, issuer);
                case ACCOUNT, ACTIVATION -> OPERATOR.maySign(issuer) || USER.maySign(issuer);
                case GENERIC -> true;
            };
        }
    }

    /**
     * Reads a token and checks its signature, but neither who has signed it nor its times.
     *
     * @throws InvalidTokenException if it is no such token
     */
    static Token read(String text, Kind kind) {
        String[] parts = parts(text);
        Claims claims = Claims.read(parts[0], parts[1], kind);
        Token token = of(claims.json(), kind);
        token.requireSignature(claims.signsHeader() ? parts[0] + '.' + parts[1] : parts[1], parts[2]);
        if (!kind.maySign(token.issuer)) {
            throw new InvalidTokenException("a token of type " + kind.type() + " cannot be signed by " + token.issuer);
        }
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
        String[] parts = parts(text);
        return of(Claims.read(parts[0], parts[1], kind).json(), kind);
    }

    private static Token of(JsonNode claims, Kind kind) {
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
        if (text.length() > LENGTH_MAX) {
            throw new InvalidTokenException(
                    "token size " + text.length() + " exceeds maximum of " + LENGTH_MAX + " bytes: token too large");
        }
        String[] parts = text.strip().split("\\.", -1);
        if (parts.length != 3) {
            throw new InvalidTokenException("expected 3 chunks");
        }
        return parts;
    }

    private void requireSignature(String signedText, String signatureText) {
        byte[] signature = NKey.decodeSignature(signatureText);
        byte[] signed = signedText.getBytes(StandardCharsets.US_ASCII);
        try {
            if (signature == null || !NKey.ofPublicKey(issuer).verify(signed, signature)) {
                throw new InvalidTokenException("the signature is not that of the issuer");
            }
        } catch (InvalidNKeyException e) {
            throw new InvalidTokenException("the issuer is no public key");
        }
    }

    void requireKind(Kind kind) {
        kind.requireType(nats.path("type").asString(""));
        if (!NKey.isPublicKey(kind.subject, subject)) {
            throw new InvalidTokenException("the subject of a token of type " + kind.type() + " has to be a public "
                    + kind.subject.name().toLowerCase(Locale.ROOT) + " key");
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
