package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/** The answer to a client's credentials. */
public sealed interface AuthResult {

    /**
     * The client is in.
     *
     * @param identity who it is
     */
    record Accepted(UserIdentity identity) implements AuthResult {}

    /**
     * The client is turned away with {@code Authorization Violation}, which tells no details.
     *
     * @param reason for the log, and for the service
     * @param refusal for monitoring
     * @param serviceAccount the account whose service was asked about the client; null if none was
     */
    record Rejected(
            String reason, Refusal refusal, @Nullable String serviceAccount) implements AuthResult {
        /** By the server itself. */
        public Rejected(String reason, Refusal refusal) {
            this(reason, refusal, null);
        }

        /** For wrong or missing credentials. */
        public Rejected(String reason) {
            this(reason, Refusal.CREDENTIALS);
        }
    }

    /** What a client was turned away for. */
    enum Refusal {
        /** Wrong or missing credentials. */
        CREDENTIALS,
        /** The account has revoked a user who was in. */
        REVOKED,
        /** The account of a user who was in has expired, or is gone. */
        ACCOUNT_ENDED,
        /** A proxy that is not trusted has signed. */
        PROXY_NOT_TRUSTED,
        /** No proxy has signed for a user who may only come by one. */
        PROXY_REQUIRED
    }
}
