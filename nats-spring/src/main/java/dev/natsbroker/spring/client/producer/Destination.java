package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamLookup;
import org.jspecify.annotations.Nullable;

/** A subject that has pending messages and no session, and what is known of its stream. Owned by {@link PlainQueues}. */
final class Destination {
    /** A stream or a subject. */
    record Group(boolean isStream, String name) {}

    private final String subject;
    private StreamLookup.Answer known = StreamLookup.Answer.UNKNOWN;
    private @Nullable Group group;
    private boolean isAsked;
    private int pending;
    private long lastStored;

    /** @param partition the partition that the subject addresses, if any; a lookup does not find one that is not open yet */
    Destination(String subject, @Nullable String partition) {
        this.subject = subject;
        this.group = partition == null ? null : new Group(true, partition);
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

    /** Names the messages with which those of the subject stay in order: those of its stream, or else only its own. It does not change. */
    Group group() {
        if (group == null) {
            String stream = known.stream();
            group = stream == null ? new Group(false, subject) : new Group(true, stream);
        }
        return group;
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
