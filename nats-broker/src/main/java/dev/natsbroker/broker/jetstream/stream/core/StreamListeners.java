package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/** The consumers of a stream: notifies them, and asks them which messages they need. Owned by the lane. */
public final class StreamListeners {
    /** Notifying this many consumers is one unit of work. */
    private static final int LISTENERS_PER_UNIT = 8;

    private final List<StreamListener> listeners = new ArrayList<>();

    /** The index of the consumer that matched the last subject; it often matches the next one. */
    private int lastInterested;

    /** Adds a consumer. */
    public void add(StreamListener listener) {
        listeners.add(listener);
    }

    /** Removes a consumer. */
    public void remove(StreamListener listener) {
        listeners.remove(listener);
    }

    /** Whether the stream has no consumer. */
    public boolean isEmpty() {
        return listeners.isEmpty();
    }

    /** A copy, for notifications during which consumers may be added or removed. */
    public List<StreamListener> snapshot() {
        return List.copyOf(listeners);
    }

    /** The cost of removing one message, in the units of {@code IncrementalTask.step}. */
    public int removalCost() {
        return 1 + listeners.size() / LISTENERS_PER_UNIT;
    }

    /** Whether the filter of any consumer matches the subject. */
    public boolean isInterestedIn(byte[] subject, int offset, int length) {
        int hint = lastInterested;
        if (hint < listeners.size() && listeners.get(hint).isInterestedIn(subject, offset, length)) {
            return true;
        }
        for (int i = 0; i < listeners.size(); i++) {
            if (listeners.get(i).isInterestedIn(subject, offset, length)) {
                lastInterested = i;
                return true;
            }
        }
        return false;
    }

    /** Whether a consumer whose filter matches the message has yet to acknowledge it. */
    public boolean needs(StoredMessage message) {
        for (int i = 0; i < listeners.size(); i++) {
            StreamListener listener = listeners.get(i);
            if (listener.isInterestedIn(message.buffer(), message.subjectOffset(), message.subjectLength())
                    && listener.needs(message.sequence())) {
                return true;
            }
        }
        return false;
    }

    /** The highest sequence that any consumer has delivered or skipped. */
    public long delivered() {
        return listeners.stream().mapToLong(StreamListener::delivered).max().orElse(0);
    }

    void committed(long sequence) {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).committed(sequence);
        }
    }

    /** See {@link StreamListener#removed}. */
    public void removed(long sequence, byte[] subject, int offset, int length) {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).removed(sequence, subject, offset, length);
        }
    }

    void purged(byte[] filter, long fromSequence, long toSequence, long first) {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).purged(filter, fromSequence, toSequence, first);
        }
    }

    /** Removes all consumers, and notifies them that the stream has stopped. */
    public void close(boolean deleted) {
        List<StreamListener> last = snapshot();
        listeners.clear(); // first, or each consumer would search the list to remove itself
        last.forEach(listener -> listener.streamClosed(deleted));
    }
}
