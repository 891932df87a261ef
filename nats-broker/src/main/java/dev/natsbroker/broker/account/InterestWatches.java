package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The callbacks that are notified when a subscription to one subject is added or removed. Guarded by the interest's lock. */
final class InterestWatches {
    /** Sorted, so that a wildcard subscription visits only the subjects that begin with its literal tokens. */
    private final NavigableMap<byte[], List<Runnable>> bySubject = new TreeMap<>(Arrays::compareUnsigned);

    /** Adds a watch on a subject without wildcards. */
    void add(byte[] subject, Runnable onChange) {
        bySubject.computeIfAbsent(subject.clone(), key -> new ArrayList<>()).add(onChange);
    }

    void remove(byte[] subject, Runnable onChange) {
        bySubject.computeIfPresent(subject, (key, watching) -> {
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
            bySubject.getOrDefault(pattern, List.of()).forEach(Runnable::run);
            return;
        }
        byte[] prefix = Subjects.literalPrefix(pattern);
        for (Map.Entry<byte[], List<Runnable>> watch : bySubject.tailMap(prefix).entrySet()) {
            byte[] subject = watch.getKey();
            if (subject.length < prefix.length || !Subjects.equal(prefix, 0, subject, 0, prefix.length)) {
                return;
            }
            if (Subjects.matches(pattern, 0, pattern.length, subject, 0, subject.length)) {
                watch.getValue().forEach(Runnable::run);
            }
        }
    }
}
