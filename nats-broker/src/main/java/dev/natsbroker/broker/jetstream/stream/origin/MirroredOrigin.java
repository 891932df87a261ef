package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.message.Message;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Whether a mirror's origin is still the stream that it has copied. An origin with another identity may be a restored backup, which the mirror
 * can follow, or a new stream, whose sequences the mirror has used up. So its messages are compared with the copies. Owned by the lane.
 *
 * <pre>
 *   verified ── the identity changes ──→ unverified ── all up to the mirror's last sequence matches ──→ verified
 *                                         ↑↓ a message differs, until the identity changes again
 *                                      diverged
 * </pre>
 */
final class MirroredOrigin {
    private enum State {
        VERIFIED(""),
        UNVERIFIED("?"),
        DIVERGED("!");

        /** Precedes the identity in the note. */
        private final String mark;

        State(String mark) {
            this.mark = mark;
        }

        static State in(String note) {
            return Stream.of(UNVERIFIED, DIVERGED)
                    .filter(each -> note.startsWith(each.mark))
                    .findAny()
                    .orElse(VERIFIED);
        }
    }

    private final StreamStore store;
    private final StoredMessage copy = new StoredMessage();
    private String identity;
    private State state;
    private long matchedSequence;

    MirroredOrigin(StreamStore store) {
        String noted = StreamNote.of(store).sources();
        this.store = store;
        this.state = State.in(noted);
        String known = noted.substring(state.mark.length());
        this.identity = isIdentity(known) ? known : "";
    }

    /** Another server has chosen it, and it is sent back in a header. */
    private static boolean isIdentity(String text) {
        return text.matches("\\w{1,64}");
    }

    /** The last known identity; empty if there is none. */
    String identity() {
        return identity;
    }

    /** The sequence after which the origin has to deliver; 0 for its start. */
    long position() {
        return isVerified() ? store.lastSequence() : matchedSequence;
    }

    boolean isVerified() {
        return state == State.VERIFIED;
    }

    boolean hasDiverged() {
        return state == State.DIVERGED;
    }

    /** It stays so when the origin's limits remove the message that differs, or the mirror would mix two streams. */
    void diverged() {
        state = State.DIVERGED;
        matchedSequence = 0;
        save();
    }

    /** The origin is not the known one. */
    void replaced() {
        identity = "";
        state = State.UNVERIFIED;
        matchedSequence = 0;
        save();
    }

    /** The origin has stated its identity, which older servers leave empty. */
    void identified(String stated) {
        if (isIdentity(stated) && !stated.equals(identity)) {
            if (!identity.isEmpty()) {
                replaced();
            }
            identity = stated;
            save();
        }
    }

    /** Whether the mirror has had this message. If a limit has removed the copy, only the timestamp can tell. */
    boolean matches(Message message, long sequence, long timeNanos) {
        if (!store.read(sequence, copy)) {
            return timeNanos <= store.lastTimeNanos();
        }
        return copy.timeNanos() == timeNanos
                && Arrays.equals(
                        copy.buffer(),
                        copy.payloadOffset(),
                        copy.payloadOffset() + copy.payloadLength(),
                        message.buffer(),
                        message.bodyOffset() + message.headersLength(),
                        message.bodyOffset() + message.bodyLength());
    }

    /** Up to {@code sequence}, the origin has no message that the mirror lacks. */
    void matchedUpTo(long sequence) {
        matchedSequence = sequence;
        if (state == State.UNVERIFIED && sequence >= store.lastSequence()) {
            state = State.VERIFIED;
            save();
        }
    }

    private void save() {
        if (!store.hasFailed()) {
            StreamNote.of(store).withSources(state.mark + identity).saveIn(store);
        }
    }
}
