package dev.natsbroker.broker.runtime;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose owners are served round-robin, each in its own order. An owner is a path, such as account, user and address, and the turns are
 * taken at each level: an account gets no more of them for having many users. Not thread-safe.
 *
 * @param <T> the elements, of which no two are equal
 */
public final class FairQueue<T> {
    private final Map<Object, FairQueue<T>> owners = new LinkedHashMap<>(2);
    private final Set<T> elements = new LinkedHashSet<>(2);

    /** All paths of a queue have the same length. */
    public void add(List<?> owner, T element) {
        FairQueue<T> level = this;
        for (Object key : owner) {
            level = level.owners.computeIfAbsent(key, absent -> new FairQueue<>());
        }
        level.elements.add(element);
    }

    /** The element that {@link #poll} would return. */
    public @Nullable T peek() {
        if (!owners.isEmpty()) {
            return owners.values().iterator().next().peek();
        }
        return elements.isEmpty() ? null : elements.iterator().next();
    }

    /** Removes the next element, and ends its owner's turn; null if there is none. */
    public @Nullable T poll() {
        if (owners.isEmpty()) {
            T next = peek();
            elements.remove(next);
            return next;
        }
        Object key = owners.keySet().iterator().next();
        FairQueue<T> ofOwner = Objects.requireNonNull(owners.remove(key));
        T next = ofOwner.poll();
        if (!ofOwner.isEmpty()) {
            owners.put(key, ofOwner);
        }
        return next;
    }

    /** Removes an element if it is there. Its owner keeps its turn. */
    public void remove(List<?> owner, T element) {
        if (owner.isEmpty()) {
            elements.remove(element);
            return;
        }
        owners.computeIfPresent(owner.get(0), (key, ofOwner) -> {
            ofOwner.remove(owner.subList(1, owner.size()), element);
            return ofOwner.isEmpty() ? null : ofOwner;
        });
    }

    /** The elements of all owners. */
    public Stream<T> stream() {
        return owners.isEmpty() ? elements.stream() : owners.values().stream().flatMap(FairQueue::stream);
    }

    public boolean isEmpty() {
        return owners.isEmpty() && elements.isEmpty();
    }
}
