package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import org.jspecify.annotations.Nullable;

/** The result of authenticating a peer. */
public sealed interface AuthResult {

    /**
     * The peer is admitted as {@code identity}.
     *
     * @param callout the auth callout that has accepted it, which is told if the server rejects it after all; null if none was consulted
     */
    record Accepted(UserIdentity identity, @Nullable ByCallout callout) implements AuthResult {
        /** An admission by the server itself. */
        public Accepted(UserIdentity identity) {
            this(identity, null);
        }
    }

    /**
     * The peer is rejected, with an error that reveals no details.
     *
     * @param reason for the log
     * @param rejection for the peer, and for monitoring
     * @param callout the details of the auth callout; null if none was consulted
     */
    record Rejected(
            String reason, Rejection rejection, @Nullable ByCallout callout) implements AuthResult {
        /** A rejection by the server itself. */
        public Rejected(String reason, Rejection rejection) {
            this(reason, rejection, null);
        }

        /** A rejection for wrong or missing credentials. */
        public Rejected(String reason) {
            this(reason, Rejection.CREDENTIALS);
        }

        /** How it is counted and logged. */
        public Refusal refusal() {
            ProtocolError error = rejection.error();
            return rejection.cause().of(error == ProtocolError.AUTHORIZATION_VIOLATION ? reason : error.text());
        }
    }

    /**
     * An auth callout that was consulted about the peer.
     *
     * @param account the account of the callout service, which receives an event if the peer is rejected
     * @param reason for that event
     * @param entry the user whose JWT the peer presented, by which events identify it; null outside of operator mode
     */
    record ByCallout(
            String account, String reason, @Nullable UserIdentity entry) {
        ByCallout because(String otherReason) {
            return new ByCallout(account, otherReason, entry);
        }
    }

    /** The reason for a rejection. */
    enum Rejection {
        /** Wrong or missing credentials. */
        CREDENTIALS(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** The credentials would be valid, but their account has expired. */
        ACCOUNT_EXPIRED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** No auth callout has received the request. */
        CALLOUT_ABSENT(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** The auth callout has sent no response, or one that is not valid. */
        CALLOUT_FAILED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** The server has failed to check the credentials. */
        UNDECIDED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.AUTHENTICATION_FAILURE),
        /** An authenticated user has expired. */
        EXPIRED(ProtocolError.AUTHENTICATION_EXPIRED, CloseReason.AUTHENTICATION_EXPIRED),
        /** The account has revoked an authenticated user. */
        REVOKED(ProtocolError.AUTHENTICATION_REVOKED, CloseReason.CREDENTIALS_REVOKED),
        /** The account of an authenticated user has expired or was removed. */
        ACCOUNT_ENDED(ProtocolError.ACCOUNT_EXPIRED, CloseReason.AUTHENTICATION_EXPIRED),
        /** The connection was signed by an untrusted proxy. */
        PROXY_NOT_TRUSTED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.PROXY_NOT_TRUSTED),
        /** The user requires a proxy, but no proxy signed the connection. */
        PROXY_REQUIRED(ProtocolError.AUTHORIZATION_VIOLATION, CloseReason.PROXY_REQUIRED);

        private final ProtocolError error;
        private final CloseReason closeReason;

        Rejection(ProtocolError error, CloseReason closeReason) {
            this.error = error;
            this.closeReason = closeReason;
        }

        /** The error that is sent to the peer. */
        public ProtocolError error() {
            return error;
        }

        /** The close reason for monitoring. */
        public CloseReason closeReason() {
            return closeReason;
        }

        private RefusalCause cause() {
            return switch (this) {
                case ACCOUNT_EXPIRED -> RefusalCause.ACCOUNT_EXPIRED;
                case CALLOUT_ABSENT -> RefusalCause.AUTH_CALLOUT_ABSENT;
                case CALLOUT_FAILED -> RefusalCause.AUTH_CALLOUT_FAILED;
                case UNDECIDED -> RefusalCause.INTERNAL_ERROR;
                default -> error.cause();
            };
        }
    }
}
