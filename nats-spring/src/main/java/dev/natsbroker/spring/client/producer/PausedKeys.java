package dev.natsbroker.spring.client.producer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The keys under which one template takes no new messages for a stream. They outlast its connections. Thread-safe. */
public final class PausedKeys {
    /** An application that never looks at its futures must not lose a key's messages for ever. The log tells it of the failure. */
    static final Duration UNSEEN_MAX = Duration.ofSeconds(5);

    private final Map<String, List<KeyPause>> byKey = new ConcurrentHashMap<>();
    private final Queue<KeyPause> expiring = new ConcurrentLinkedQueue<>();

    /** The pauses of a key, in any stream. The list does not change. */
    List<KeyPause> of(String key, long now) {
        for (KeyPause oldest = expiring.peek();
                oldest != null && now - oldest.since() >= UNSEEN_MAX.toNanos();
                oldest = expiring.peek()) {
            expiring.remove(oldest);
            remove(oldest.key(), oldest::equals);
        }
        return byKey.getOrDefault(key, List.of());
    }

    void add(KeyPause pause) {
        byKey.merge(
                pause.key(),
                List.of(pause),
                (present, added) ->
                        Stream.concat(present.stream(), added.stream()).toList());
        if (!pause.lastsUntilResumed()) {
            expiring.add(pause);
        }
    }

    /** Pauses a key, as it is on the wire, for a message that has failed before it reached a producer. */
    public void pause(String key, String subject) {
        KeyPause pause = new KeyPause(this, key, subject, null, true, 0);
        if (!byKey.getOrDefault(key, List.of()).contains(pause)) {
            add(pause);
        }
    }

    /** Takes the key as it is on the wire. */
    public void resume(String key) {
        byKey.remove(key);
    }

    /** An application may look only at the first of the messages that have failed together. */
    @SuppressWarnings("ReferenceEquality") // an equal pause may have begun since
    void seen(KeyPause pause) {
        if (byKey.getOrDefault(pause.key(), List.of()).stream().anyMatch(each -> each == pause)) {
            remove(pause.key(), each -> !each.lastsUntilResumed());
        }
    }

    private void remove(String key, Predicate<KeyPause> isOver) {
        byKey.computeIfPresent(key, (same, pauses) -> {
            List<KeyPause> left = pauses.stream().filter(isOver.negate()).toList();
            return left.isEmpty() ? null : left;
        });
    }
}
