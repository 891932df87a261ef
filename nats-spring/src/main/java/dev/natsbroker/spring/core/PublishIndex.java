package dev.natsbroker.spring.core;

import java.util.HashMap;
import java.util.Map;

/** Finds the latest of some publishes that may go to the same stream as a given one. Owned by a {@link PublishQueue}. */
final class PublishIndex {
    private final Map<String, Long> bySubject = new HashMap<>();
    private final Map<String, Long> byStream = new HashMap<>();
    private long unresolved;
    private long inAnyStream;

    void add(PendingPublish publish) {
        Destination destination = publish.destination();
        long number = publish.number();
        bySubject.merge(destination.subject(), number, Math::max);
        String stream = destination.stream();
        if (stream != null) {
            byStream.merge(stream, number, Math::max);
        } else if (destination.isUnresolved()) {
            unresolved = Math.max(unresolved, number);
        } else {
            return;
        }
        inAnyStream = Math.max(inAnyStream, number);
    }

    boolean isEmpty() {
        return bySubject.isEmpty();
    }

    /** Its number; 0 if there is none. */
    long latestBeside(PendingPublish publish) {
        Destination destination = publish.destination();
        long onSubject = bySubject.getOrDefault(destination.subject(), 0L);
        String stream = destination.stream();
        if (stream != null) {
            return Math.max(onSubject, Math.max(unresolved, byStream.getOrDefault(stream, 0L)));
        }
        return destination.isUnresolved() ? Math.max(onSubject, inAnyStream) : onSubject;
    }
}
