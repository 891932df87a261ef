package dev.natsbroker.spring.support;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A set that compares by identity, and forgets an element that is no longer used elsewhere. Thread-safe. */
final class WeakIdentitySet {
    private final Set<Element> elements = ConcurrentHashMap.newKeySet();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    void add(Object element) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            elements.remove(gone);
        }
        elements.add(new Element(element, collected));
    }

    boolean contains(Object element) {
        return elements.contains(new Element(element, null));
    }

    private static final class Element extends WeakReference<Object> {
        private final int hash;

        Element(Object element, @Nullable ReferenceQueue<Object> collected) {
            super(element, collected);
            this.hash = System.identityHashCode(element);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object element = get();
            return this == other || (element != null && other instanceof Element that && that.refersTo(element));
        }
    }
}
