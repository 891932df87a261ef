package dev.natsbroker.broker.auth;

import java.time.Instant;

/**
 * For how long a JWT that the server depends on is valid.
 *
 * @param account the account that it belongs to; empty for an operator's
 * @param name the name of the operator, the subject of the activation, or the credentials file; empty for an account
 */
public record JwtValidity(Kind kind, String account, String name, Instant issued, Instant expires) {

    /** What a JWT is for. */
    public enum Kind {
        OPERATOR,
        ACCOUNT,
        ACTIVATION,
        LEAF_REMOTE
    }
}
