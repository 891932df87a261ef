package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.InvalidNKeyException;
import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A JWT whose signature was verified: signed claims about a key. Immutable.
 *
 * @param issuer the public key that has signed
 * @param subject the public key that it is about
 * @param audience its audience; empty for any
 * @param name a human-readable name
 * @param issuedAt when it was signed, in seconds since 1970
 * @param notBefore the start of its validity; 0 for none
 * @param expires the end of its validity; 0 for none
 * @param nats the NATS-specific claims: those of {@link ClaimShapes}, in the form of version 2 whatever the version of the JWT
 * @param isOfVersion1 whether it is signed as in version 1
 */
record Token(
        String issuer,
        String subject,
        String audience,
        String name,
        long issuedAt,
        long notBefore,
        long expires,
        JsonNode nats,
        boolean isOfVersion1) {

    private static final int LENGTH_MAX = 1 << 20;

    /** The kinds of JWTs, with the key that each is about, and the keys that may sign it. */
    enum Kind {
        OPERATOR(NKey.Type.OPERATOR),
        ACCOUNT(NKey.Type.ACCOUNT),
        USER(NKey.Type.USER),
        ACTIVATION(NKey.Type.ACCOUNT),
        /** A request of an operator. Those of {@code nsc} name no type. */
        GENERIC(NKey.Type.OPERATOR),
        /** The response of an auth callout. */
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
     * Parses a JWT and verifies its signature, but checks neither its issuer nor its validity period.
     *
     * @throws InvalidTokenException if it is not such a JWT
     */
    static Token read(String text, Kind kind) {
        return read(text, kind, subject -> false);
    }

    private static Token read(String text, Kind kind, Predicate<String> isVerified) {
        String[] parts = parts(text);
        Claims claims = Claims.read(parts[0], parts[1], kind);
        Token token = of(claims, kind);
        if (!isVerified.test(token.subject)) {
            token.requireSignature(claims.signsHeader() ? parts[0] + '.' + parts[1] : parts[1], parts[2]);
        }
        if (!kind.maySign(token.issuer)) {
            throw new InvalidTokenException("a token of type " + kind.type() + " cannot be signed by " + token.issuer);
        }
        return token;
    }

    /**
     * Parses an account JWT that was sent to the server.
     *
     * @param account the expected account; null for any
     * @param isVerified gets the JWT's account, and tells whether the signature of this text was verified earlier
     * @throws IllegalArgumentException if it is not such a JWT
     */
    static Token readAccount(@Nullable String account, String text, Predicate<String> isVerified) {
        Token token;
        try {
            token = read(text, Kind.ACCOUNT, isVerified);
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (account != null && !account.equals(token.subject())) {
            throw new IllegalArgumentException("subject does not match jwt content");
        }
        return token;
    }

    /** Parses a JWT whose signature was verified earlier: verifying it again for many clients would block their event loops. */
    static Token readAgain(String text, Kind kind) {
        String[] parts = parts(text);
        return of(Claims.read(parts[0], parts[1], kind), kind);
    }

    private static Token of(Claims read, Kind kind) {
        JsonNode claims = read.json();
        Token token = new Token(
                claims.path("iss").asString(""),
                claims.path("sub").asString(""),
                claims.path("aud").asString(""),
                claims.path("name").asString(""),
                claims.path("iat").asLong(0),
                claims.path("nbf").asLong(0),
                claims.path("exp").asLong(0),
                claims.path("nats"),
                read.isOfVersion1());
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
            throw new InvalidTokenException("the issuer is not a public key");
        }
    }

    void requireKind(Kind kind) {
        kind.requireType(nats.path("type").asString(""));
        if (!NKey.isPublicKey(kind.subject, subject)) {
            throw new InvalidTokenException("the subject of a token of type " + kind.type() + " has to be a public "
                    + kind.subject.name().toLowerCase(Locale.ROOT) + " key");
        }
    }

    /** Whether it is valid at this time, in seconds since 1970. */
    boolean isValidAt(long seconds) {
        return seconds >= notBefore && !isExpiredAt(seconds);
    }

    boolean isExpiredAt(long seconds) {
        return expires != 0 && seconds >= expires;
    }
}
