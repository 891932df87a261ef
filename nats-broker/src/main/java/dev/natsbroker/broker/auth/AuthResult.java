package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import org.jspecify.annotations.Nullable;

/** The answer to a peer's credentials. */
public sealed interface AuthResult {

    /** The peer is admitted as {@code identity}. */
    record Accepted(UserIdentity identity) implements AuthResult {}

    /**
     * The peer is rejected, with an error that tells it no details.
     *
     * @param reason for the log
     * @param refusal for the peer, and for monitoring
     * @param callout what the auth callout has to do with it; null if none was asked
     */
    record Rejected(
            String reason, Refusal refusal, @Nullable ByCallout callout) implements AuthResult {
        /** By the server itself. */
        public Rejected(String reason, Refusal refusal) {
            this(reason, refusal, null);
        }

        /** For wrong or missing credentials. */
        public Rejected(String reason) {
            this(reason, Refusal.CREDENTIALS);
        }
    }

    /**
     * An auth callout was asked, and has not admitted the peer.
     *
     * @param account the account of the service, which gets an event
     * @param reason for that event
     * @param entry the user whose JWT the peer has shown, as whom events name it; null outside of operator mode
     */
    record ByCallout(
            String account, String reason, @Nullable UserIdentity entry) {}

    /** What a peer was rejected for. */
    enum Refusal {
        /** Wrong or missing credentials. */
        CREDENTIALS(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** The time of a user who was in has ended. */
        EXPIRED(ProtocolError.AUTHENTICATION_EXPIRED, CloseReason.AUTHENTICATION_EXPIRED),
        /** The account has revoked a user who was in. */
        REVOKED(ProtocolError.AUTHENTICATION_REVOKED, CloseReason.CREDENTIALS_REVOKED),
        /** The account of a user who was in has expired, or is gone. */
        ACCOUNT_ENDED(ProtocolError.ACCOUNT_EXPIRED, CloseReason.AUTHENTICATION_EXPIRED),
        /** A proxy that is not trusted has signed. */
        PROXY_NOT_TRUSTED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.PROXY_NOT_TRUSTED),
        /** No proxy has signed for a user who may only come by one. */
        PROXY_REQUIRED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.PROXY_REQUIRED);

        private final ProtocolError error;
        private final CloseReason closeReason;

        Refusal(ProtocolError error, CloseReason closeReason) {
            this.error = error;
            this.closeReason = closeReason;
        }

        /** What the peer is sent. */
        public ProtocolError error() {
            return error;
        }

        /** What monitoring shows. */
        public CloseReason closeReason() {
            return closeReason;
        }
    }
}
