package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * What a peer proved when it logged in. Checking a hash or a signature takes milliseconds, so a reload does not repeat it: it compares what
 * the new rules ask for with this.
 */
public sealed interface LoginProof {
    /** Nothing was asked for. */
    LoginProof NONE = new None();

    /** See {@link #NONE}. */
    record None() implements LoginProof {}

    /** It knew the password or token that is configured as {@code configured}. */
    record Secret(String configured) implements LoginProof {
        @Override
        public String toString() {
            return "Secret";
        }
    }

    /** It signed the nonce with the key of {@code nkey}. */
    record Signature(String nkey) implements LoginProof {}

    /** It showed a user JWT; a bearer does not sign the nonce. */
    record Jwt(String text, boolean isNonceSigned) implements LoginProof {
        @Override
        public String toString() {
            return "Jwt";
        }
    }

    /**
     * An auth callout answered with this user JWT.
     *
     * @param presented the user JWT that the peer has shown; null outside of operator mode
     */
    record Callout(String jwt, @Nullable String presented) implements LoginProof {
        @Override
        public String toString() {
            return "Callout";
        }
    }
}
