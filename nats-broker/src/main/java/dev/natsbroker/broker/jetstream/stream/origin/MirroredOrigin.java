package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.message.Message;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whether a mirror's origin is still the stream that it has copied. A mirror has the origin's sequences and timestamps, so its messages are its
 * position. It cannot follow an origin that has another message at one of its sequences: it has then <em>diverged</em>, until the origin's identity
 * changes. Owned by the lane.
 */
final class MirroredOrigin {
    private static final String DIVERGED = "!";

    /** Another server has chosen it, and it is sent back in a header. */
    private static final String IDENTITY = "\\w{1,64}";

    /** Release 0.6.0 writes a question mark while it compares. */
    private static final Pattern NOTE = Pattern.compile("[!?]?(" + IDENTITY + ")?(?:\n(\\d+)@(\\d+))?");

    private final StreamStore store;
    private final StoredMessage copy = new StoredMessage();
    private String identity = "";
    private boolean hasDiverged;
    private boolean hasChanged;

    /** Whether the origin was replaced with its clock behind the latest copy, so that a timestamp proves nothing until the next copy. */
    private boolean isClockBehind;

    /** Where the origin's clock was last set back, and the latest timestamp before that. */
    private long setBackSequence;

    private long setBackFromNanos;

    MirroredOrigin(StreamStore store, String note) {
        this.store = store;
        Matcher noted = NOTE.matcher(note);
        if (noted.matches()) {
            hasDiverged = note.startsWith(DIVERGED);
            identity = Objects.requireNonNullElse(noted.group(1), "");
            setBackSequence = SourceHeader.number(Objects.requireNonNullElse(noted.group(2), "0"));
            setBackFromNanos = SourceHeader.number(Objects.requireNonNullElse(noted.group(3), "0"));
        }
    }

    /** The last known identity; empty if there is none. */
    String identity() {
        return identity;
    }

    boolean hasDiverged() {
        return hasDiverged;
    }

    /** It stays so when the origin's limits remove the message that differs, or the mirror would mix two streams. */
    void diverged() {
        hasDiverged = true;
        save();
    }

    /** The origin has another identity, or has lost messages. */
    void changed() {
        hasChanged = true;
    }

    /** The origin has stated its identity, which older servers leave empty. Returns whether that replaces another one. */
    boolean identified(OriginConsumer created) {
        String stated = created.identity();
        if (!stated.matches(IDENTITY) || stated.equals(identity)) {
            return false;
        }
        boolean replaces = !identity.isEmpty();
        hasDiverged &= !replaces;
        isClockBehind = replaces && created.answer().isNotAfter(latestNanos());
        identity = stated;
        save();
        return replaces;
    }

    /** The latest timestamp that the mirror has had; 0 if it is unknown. */
    long latestNanos() {
        return store.lastTimeNanos() == 0 ? 0 : Math.max(store.lastTimeNanos(), setBackFromNanos);
    }

    /** Called before a copy is stored. */
    void copying(long sequence, long timeNanos) {
        isClockBehind = false;
        if (timeNanos < store.lastTimeNanos()) {
            setBackSequence = sequence;
            setBackFromNanos = Math.max(setBackFromNanos, store.lastTimeNanos());
            save();
        }
    }

    /** Whether the mirror has had this message. If the copy is removed or cannot be read, only the timestamp can tell. */
    boolean matches(Message message, long sequence, long timeNanos) {
        if (!isRead(sequence)) {
            long latest = Math.max(store.lastTimeNanos(), sequence < setBackSequence ? setBackFromNanos : 0);
            return latest == 0 ? !hasChanged : timeNanos <= latest && !isClockBehind;
        }
        return copy.timeNanos() == timeNanos && (!hasChanged || hasPayloadOf(message));
    }

    private boolean hasPayloadOf(Message message) {
        return Arrays.equals(
                copy.buffer(),
                copy.payloadOffset(),
                copy.payloadOffset() + copy.payloadLength(),
                message.buffer(),
                message.bodyOffset() + message.headersLength(),
                message.bodyOffset() + message.bodyLength());
    }

    private boolean isRead(long sequence) {
        try {
            return store.query(() -> store.read(sequence, copy));
        } catch (MissingMessageException e) {
            return false; // the store reports it
        }
    }

    void save() {
        if (!store.hasFailed()) {
            String setBack = setBackSequence > 0 ? "\n" + setBackSequence + '@' + setBackFromNanos : "";
            StreamNote.of(store)
                    .withSources((hasDiverged ? DIVERGED : "") + identity + setBack)
                    .saveIn(store);
        }
    }
}
