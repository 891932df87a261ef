package dev.natsbroker.broker.jwt;

import org.jspecify.annotations.Nullable;

/**
 * Decides which of two JWTs of an account holds: the one that was signed later, since an older one would undo revocations. A JWT that no trusted
 * operator has signed holds against nothing.
 */
record JwtOrder(TrustedOperators operators) {
    /** Before the time of any JWT. */
    static final long NEVER = Long.MIN_VALUE;

    /** When a JWT says that it was signed; {@link #NEVER} if it is no such JWT, because one damaged file must not block its account. */
    static long issuedAt(String text, Token.Kind kind) {
        try {
            return Token.readAgain(text, kind).issuedAt();
        } catch (InvalidTokenException e) {
            return NEVER;
        }
    }

    /** The account JWT, if a trusted operator has signed it. */
    @Nullable
    Token trusted(String text) {
        try {
            Token token = Token.read(text, Token.Kind.ACCOUNT);
            return operators.trusts(token.issuer()) ? token : null;
        } catch (InvalidTokenException e) {
            return null;
        }
    }

    /** Whether an account JWT was signed after that time. */
    boolean isAfter(String text, long seconds) {
        return issuedAt(text, Token.Kind.ACCOUNT) > seconds && trusted(text) != null;
    }

    /** A push replaces a JWT of the same second: a script may sign several, and sends them in their order. */
    void requireNotOlder(Token pushed, String present) {
        if (isAfter(present, pushed.issuedAt())) {
            throw new IllegalArgumentException("jwt is older than the stored jwt, it must be re-issued");
        }
    }

    /** Whether a JWT from another server replaces the present one. Within a second the greater text does, so that all servers agree. */
    boolean replaces(Token offered, String text, String present) {
        return !isAfter(present, text.compareTo(present) > 0 ? offered.issuedAt() : offered.issuedAt() - 1);
    }

    /** Of a JWT that the server has received and one of {@code resolver_preload}, the one that holds; null stands for none. */
    @Nullable
    String orPreloaded(@Nullable String received, @Nullable String preloaded) {
        return received == null || preloaded != null && isAfter(preloaded, issuedAt(received, Token.Kind.ACCOUNT))
                ? preloaded
                : received;
    }
}
