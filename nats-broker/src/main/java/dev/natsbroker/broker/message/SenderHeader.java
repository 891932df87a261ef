package dev.natsbroker.broker.message;

/** The header in which servers name the sender of a message. Every line that contains its name, anywhere and in any case, counts as this header. */
public final class SenderHeader {
    public static final String NAME = "Nats-Request-Info";
    public static final HeaderGuard GUARD = HeaderGuard.ofMentions(NAME);

    private static final HeaderEdit REMOVAL = HeaderEdit.removing(GUARD);

    private SenderHeader() {}

    /** An edit that names {@code sender}, and nobody else. */
    public static HeaderEdit naming(String sender) {
        return REMOVAL.andAdding(NAME, sender);
    }

    /** Returns a copy of {@code message} without the header; the message itself, without allocating, if it has none. */
    public static Message removeFrom(Message message) {
        return REMOVAL.applyIfClaimed(message);
    }
}
