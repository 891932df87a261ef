package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The callbacks that are notified when a subscription to one subject is added or removed. Guarded by the interest's lock. */
final class InterestWatches {
    private final Map<ByteBuffer, List<Runnable>> bySubject = new HashMap<>();

    /** Adds a watch on a subject without wildcards. */
    void add(byte[] subject, Runnable onChange) {
        bySubject
                .computeIfAbsent(ByteBuffer.wrap(subject.clone()), key -> new ArrayList<>())
                .add(onChange);
    }

    void remove(byte[] subject, Runnable onChange) {
        bySubject.computeIfPresent(ByteBuffer.wrap(subject), (key, watching) -> {
            watching.remove(onChange);
            return watching.isEmpty() ? null : watching;
        });
    }

    /** A subscription with this subject was added or removed. */
    void changed(byte[] pattern) {
        if (bySubject.isEmpty()) {
            return;
        }
        if (Subjects.isLiteral(pattern, 0, pattern.length)) {
            bySubject.getOrDefault(ByteBuffer.wrap(pattern), List.of()).forEach(Runnable::run);
            return;
        }
        bySubject.forEach((subject, watching) -> {
            if (Subjects.matches(pattern, 0, pattern.length, subject.array(), 0, subject.capacity())) {
                watching.forEach(Runnable::run);
            }
        });
    }
}
