package dev.natsbroker.spring.core.connection;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The streams of one connection that the application has yet to provision, or whose consumers it has. Thread-safe. */
public final class PendingDeclarations {

    private final Set<String> streams = ConcurrentHashMap.newKeySet();

    public void add(Collection<String> names) {
        streams.addAll(names);
    }

    public void remove(Collection<String> names) {
        streams.removeAll(names);
    }

    public boolean includes(String stream) {
        return streams.contains(stream);
    }
}
