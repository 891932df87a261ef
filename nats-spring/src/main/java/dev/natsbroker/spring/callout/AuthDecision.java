package dev.natsbroker.spring.callout;

/**
 * The result of an auth callout for a client: an {@link AuthorizedUser} or a {@link Refusal}.
 *
 * @since 0.2.0
 */
public sealed interface AuthDecision permits AuthorizedUser, AuthDecision.Refusal {
    /** Rejects the client; the reason is logged by the server and not sent to the client. */
    static Refusal refuse(String reason) {
        return new Refusal(reason);
    }

    /**
     * A decision that rejects the client.
     *
     * @param reason the reason, for the server log
     */
    record Refusal(String reason) implements AuthDecision {
        /** Ensures that there is a reason; without one, the server would treat the response as malformed. */
        public Refusal {
            reason = reason.isBlank() ? "no reason given" : reason;
        }
    }
}
