package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The subjects of an account's streams, on whichever server of the JetStream cluster they run, and of its service imports. A stream that records
 * all subjects or inboxes is left out: it is meant to get what is sent to others. Thread-safe.
 */
public final class CapturedSubjects {
    /** No stream has this name. */
    private static final String IMPORTS = "";

    private static final byte[] INBOXES = "_INBOX".getBytes(StandardCharsets.US_ASCII);

    private record Registered(List<String> subjects, List<SubjectIndex.Entry<String>> entries) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final SubjectIndex<String> index = new SubjectIndex<>();
    private final Map<String, Registered> byOwner = new HashMap<>();

    /** Replaces the subjects of a stream; none if it was deleted. */
    public void ofStream(String name, List<String> subjects) {
        replace(name, subjects);
    }

    /** Replaces the subjects of all service imports. */
    public void ofImports(List<String> subjects) {
        replace(IMPORTS, subjects);
    }

    private void replace(String owner, List<String> subjects) {
        lock.lock();
        try {
            Registered before = byOwner.getOrDefault(owner, new Registered(List.of(), List.of()));
            if (before.subjects.equals(subjects)) {
                return;
            }
            before.entries.forEach(index::remove);
            if (subjects.isEmpty()) {
                byOwner.remove(owner);
            } else {
                byOwner.put(owner, new Registered(subjects, insert(owner, subjects)));
            }
        } finally {
            lock.unlock();
        }
    }

    private List<SubjectIndex.Entry<String>> insert(String owner, List<String> subjects) {
        return subjects.stream()
                .filter(subject -> !subject.equals(">"))
                .map(subject -> subject.getBytes(StandardCharsets.UTF_8))
                .filter(subject -> !isOfInboxes(subject, 0, subject.length))
                .map(subject -> index.insert(subject, null, owner))
                .toList();
    }

    /** Whether a stream or an import gets a message with this subject. Allocates nothing. */
    public boolean match(byte[] subject, int offset, int length) {
        if (isOfInboxes(subject, offset, length)) {
            return false;
        }
        lock.lock();
        try {
            return index.hasInterest(subject, offset, length);
        } finally {
            lock.unlock();
        }
    }

    /** Whether a stream or an import gets any message that matches the valid {@code filter}. */
    public boolean overlap(byte[] filter) {
        return !ownersOf(filter).isEmpty();
    }

    /** Like {@link #overlap}, without the imports. */
    public boolean streamsOverlap(byte[] filter) {
        return ownersOf(filter).stream().anyMatch(owner -> !owner.equals(IMPORTS));
    }

    private List<String> ownersOf(byte[] filter) {
        List<String> owners = new ArrayList<>();
        lock.lock();
        try {
            index.forEachOverlapping(filter, entry -> owners.add(entry.value()));
        } finally {
            lock.unlock();
        }
        return owners;
    }

    private static boolean isOfInboxes(byte[] subject, int offset, int length) {
        return length >= INBOXES.length && Subjects.equal(INBOXES, 0, subject, offset, INBOXES.length);
    }
}
