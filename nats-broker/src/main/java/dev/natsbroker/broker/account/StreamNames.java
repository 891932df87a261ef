package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.SubjectAliases;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.ConcurrentFilters;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The names of an account's streams, on whichever server of the cluster. Thread-safe. */
public final class StreamNames {
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final ConcurrentFilters asTokens = new ConcurrentFilters();
    private final Object changing = new Object();
    private final Map<Runnable, String> watches = new ConcurrentHashMap<>();

    StreamNames() {}

    public boolean contains(String name) {
        return names.contains(name);
    }

    /** Whether an ack subject names one of the streams. Across a leaf node connection, another stream may have that name. Allocates nothing. */
    public boolean containStreamOfAck(byte[] b, int off, int len) {
        int start = SubjectAliases.streamInAck(b, off, len);
        int end = Subjects.tokenEnd(b, start, off + len);
        return end > start && asTokens.match(b, start, end - start);
    }

    /** Whether a response to {@code message} can reach a consumer of one of the streams. */
    public boolean containStreamOfReply(Message message) {
        return message.awaitsAck()
                && containStreamOfAck(message.buffer(), message.replyOffset(), message.replyLength());
    }

    /** Records whether a stream exists. */
    public void set(String name, boolean exists) {
        if (change(name, exists)) {
            watches.forEach((onChange, watched) -> {
                if (watched.equals(name)) {
                    onChange.run();
                }
            });
        }
    }

    private boolean change(String name, boolean exists) {
        synchronized (changing) {
            boolean isChange = exists ? names.add(name) : names.remove(name);
            if (isChange && exists) {
                asTokens.add(name.getBytes(StandardCharsets.UTF_8));
            } else if (isChange) {
                asTokens.remove(name.getBytes(StandardCharsets.UTF_8));
            }
            return isChange;
        }
    }

    /** Calls {@code onChange}, on any thread, when a stream with this name is created or deleted. Returns the action that stops watching. */
    public Runnable watch(String name, Runnable onChange) {
        watches.put(onChange, name);
        return () -> watches.remove(onChange);
    }
}
