package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * The proof with which a peer authenticated. Checking a hash or a signature takes milliseconds, so a reload does not repeat the check: it
 * compares the new rules with this proof.
 */
public sealed interface LoginProof {
    /** No proof was required. */
    LoginProof NONE = new None();

    /** See {@link #NONE}. */
    record None() implements LoginProof {}

    /** The peer presented the password or token that is configured as {@code configured}. */
    record Secret(String configured) implements LoginProof {
        @Override
        public String toString() {
            return "Secret";
        }
    }

    /** The peer signed the nonce with the key of {@code nkey}. */
    record Signature(String nkey) implements LoginProof {}

    /** The peer presented a user JWT; a bearer does not sign the nonce. */
    record Jwt(String text, boolean isNonceSigned) implements LoginProof {
        @Override
        public String toString() {
            return "Jwt";
        }
    }

    /**
     * An auth callout responded with this user JWT.
     *
     * @param presented the user JWT that the peer presented; null outside of operator mode
     * @param logins the digest of the configured logins under which the callout was asked; empty in operator mode
     */
    record Callout(String jwt, @Nullable String presented, String logins) implements LoginProof {
        @Override
        public String toString() {
            return "Callout";
        }
    }
}
