package dev.natsbroker.broker.refusal;

/**
 * Something that the server has refused, dropped or failed to do. Names that do not apply are empty.
 *
 * @param text what happened, for the log; the users of {@code account} may see it, so it has no secret and no path of the store
 * @param account the account that it concerns; empty if only the operator may learn of it
 * @param party the client or server that it concerns, in the same words after a reconnect
 * @param connection the id of a client's connection, or 0
 * @param logPrefix what stands before the text in the log only
 * @param count how many messages, requests or connections it concerns
 */
public record Refusal(
        RefusalCause cause,
        String text,
        String account,
        String stream,
        String consumer,
        String party,
        long connection,
        String logPrefix,
        long count) {

    public Refusal in(String newAccount) {
        return new Refusal(cause, text, newAccount, stream, consumer, party, connection, logPrefix, count);
    }

    public Refusal ofStream(String name) {
        return new Refusal(cause, text, account, name, consumer, party, connection, logPrefix, count);
    }

    public Refusal ofConsumer(String streamName, String name) {
        return new Refusal(cause, text, account, streamName, name, party, connection, logPrefix, count);
    }

    public Refusal by(String newParty) {
        return by(newParty, 0);
    }

    public Refusal by(String newParty, long connectionId) {
        return new Refusal(cause, text, account, stream, consumer, newParty, connectionId, logPrefix, count);
    }

    public Refusal loggedAfter(String prefix) {
        return new Refusal(cause, text, account, stream, consumer, party, connection, prefix, count);
    }

    public Refusal times(long newCount) {
        return new Refusal(cause, text, account, stream, consumer, party, connection, logPrefix, newCount);
    }

    /** Its line in the log. */
    public String line() {
        return logPrefix + text;
    }
}
