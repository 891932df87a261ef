package dev.natsbroker.broker.jetstream.consumer;

/**
 * A consumer's answer to a {@link RedriveOffer}.
 *
 * @param kind where the message is
 * @param reason why the consumer does not take it; otherwise empty
 */
public record RedriveOutcome(Kind kind, String reason) {
    /** Where a message is. */
    public enum Kind {
        /** The consumer has it, and it is not acknowledged. */
        TAKEN,
        /** It was acknowledged, or has a newer dead letter: this one is no longer needed. */
        SETTLED,
        /** The consumer does not have it, and will not take it. */
        SKIPPED,
        /** The consumer cannot take it now, or cannot be asked. */
        WAITING
    }

    static final RedriveOutcome TAKEN = new RedriveOutcome(Kind.TAKEN, "");
    static final RedriveOutcome SETTLED = new RedriveOutcome(Kind.SETTLED, "");

    /** See {@link Kind#SKIPPED}. */
    public static RedriveOutcome skipped(String reason) {
        return new RedriveOutcome(Kind.SKIPPED, reason);
    }

    /** See {@link Kind#WAITING}. */
    public static RedriveOutcome waiting(String reason) {
        return new RedriveOutcome(Kind.WAITING, reason);
    }
}
