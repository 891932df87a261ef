package dev.natsbroker.broker.jetstream.engine;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Whether a stream stores a message more often than it was published, or a copy twice, also if the first has been removed since. */
final class StoredOnce {
    private final Facts facts;
    private final NavigableMap<Long, String> stored = new TreeMap<>();

    StoredOnce(Facts facts) {
        this.facts = facts;
    }

    void check(StreamSnapshot stream) {
        if (stream.config().allowMsgCounter() || stream.config().mirror() != null) {
            return; // CounterCheck adds up the totals, and CopyCheck compares a mirror sequence by sequence
        }
        stream.messages()
                .tailMap(stored.isEmpty() ? 0 : stored.lastKey(), false)
                .forEach((sequence, message) -> {
                    String source = message.header("Nats-Stream-Source");
                    boolean isOfServer = message.isMarker()
                            || !message.header("Nats-Scheduler").isEmpty();
                    if (!isOfServer || !source.isEmpty()) {
                        int allowed = source.isEmpty() ? facts.published.getOrDefault(message.text(), 0) : 1;
                        note(stream, sequence, source + ' ' + message.text(), allowed);
                    }
                });
    }

    private void note(StreamSnapshot stream, long sequence, String message, int allowed) {
        stored.put(sequence, message);
        if (Collections.frequency(stored.values(), message) > allowed) {
            throw new AssertionError(stream.config().name() + " has stored again, as " + sequence + ": " + message);
        }
    }

    /** A crash may have undone the messages after this one. */
    void forgetAfter(long sequence) {
        stored.tailMap(sequence, false).clear();
    }
}
