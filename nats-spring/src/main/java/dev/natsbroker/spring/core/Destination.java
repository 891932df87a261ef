package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/** A subject with pending publishes, and what is known of its stream. Owned by a {@link PublishQueue}. */
final class Destination {
    /** What is known of the stream, which decides with which other messages those of the subject are kept in order. */
    enum Knowledge {
        /** Nothing: it may be any stream. */
        UNKNOWN,
        /** As {@link #UNKNOWN}, but the server has been asked. */
        ASKED,
        /** Its name is known. */
        STREAM,
        /** There is none. Order is kept within the subject. */
        NO_STREAM,
        /** The server does not tell this client. Order is kept within the subject. */
        UNDISCLOSED
    }

    private final String subject;
    private Knowledge knowledge = Knowledge.UNKNOWN;
    private @Nullable String stream;
    private int pending;
    private int refusedProbes;
    private long lastStored;

    Destination(String subject) {
        this.subject = subject;
    }

    String subject() {
        return subject;
    }

    Knowledge knowledge() {
        return knowledge;
    }

    /** Null unless the knowledge is {@link Knowledge#STREAM}. */
    @Nullable
    String stream() {
        return stream;
    }

    void learn(Knowledge what, @Nullable String streamName) {
        knowledge = what;
        stream = streamName;
    }

    boolean isUnresolved() {
        return knowledge == Knowledge.UNKNOWN || knowledge == Knowledge.ASKED;
    }

    void retain() {
        pending++;
    }

    /** Returns whether that was its last pending publish. */
    boolean release() {
        return --pending == 0;
    }

    int refusedProbes() {
        return refusedProbes;
    }

    void probeRefused() {
        refusedProbes++;
    }

    /** The highest number of a publish to this subject that was stored. */
    long lastStored() {
        return lastStored;
    }

    void stored(long number) {
        lastStored = Math.max(lastStored, number);
    }
}
