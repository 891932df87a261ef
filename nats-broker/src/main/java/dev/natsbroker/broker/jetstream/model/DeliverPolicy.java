package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** Where a consumer starts in its stream. */
public enum DeliverPolicy implements WireName {
    /** At the first message. */
    ALL,
    /** At the last message. */
    LAST,
    /** At the first message stored after its creation. */
    NEW,
    /** At a given sequence. */
    BY_START_SEQUENCE,
    /** At a given time. */
    BY_START_TIME,
    /** With the last message of each subject. */
    LAST_PER_SUBJECT;

    @Override
    public boolean isNamedBy(String text) {
        return text.equals(wireName()) || (this == ALL && text.equals("undefined"));
    }
}
