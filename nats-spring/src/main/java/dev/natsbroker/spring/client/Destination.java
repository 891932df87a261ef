package dev.natsbroker.spring.client;

/** A subject that has pending messages and no session, and what is known of its stream. Owned by {@link PlainQueues}. */
final class Destination {
    private final String subject;
    private StreamLookup.Answer known = StreamLookup.Answer.UNKNOWN;
    private boolean isAsked;
    private int pending;
    private long lastStored;

    Destination(String subject) {
        this.subject = subject;
    }

    String subject() {
        return subject;
    }

    StreamLookup.Answer known() {
        return known;
    }

    boolean isResolved() {
        return known.knowledge() != StreamLookup.Knowledge.UNKNOWN;
    }

    /** Returns whether a lookup is due, and counts it as begun. */
    boolean beginLookup() {
        boolean isDue = !isResolved() && !isAsked;
        isAsked = true;
        return isDue;
    }

    void learn(StreamLookup.Answer answer) {
        isAsked = false;
        if (!isResolved() || answer.stream() != null) {
            known = answer;
        }
    }

    /** Names the messages with which those of the subject stay in order: those of its stream, or else only its own. */
    String group() {
        String stream = known.stream();
        return stream == null ? "subject " + subject : stream;
    }

    void retain() {
        pending++;
    }

    /** Returns whether that was its last pending message. */
    boolean release() {
        return --pending == 0;
    }

    /** The highest order of a message to this subject that was stored. */
    long lastStored() {
        return lastStored;
    }

    void stored(long order) {
        lastStored = Math.max(lastStored, order);
    }
}
