package dev.natsbroker.spring.cloud.stream.binding;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Why bindings do not work, for the binder's health. Thread-safe. */
public final class BindingProblems {

    private final Map<String, String> problems = new ConcurrentSkipListMap<>();

    /** Notes the problem of a binding, or with null that it works; returns whether that is news. */
    public boolean set(String binding, @Nullable String problem) {
        return !Objects.equals(problem, problem == null ? problems.remove(binding) : problems.put(binding, problem));
    }

    /** By the names of the bindings. */
    public Map<String, String> all() {
        return new TreeMap<>(problems);
    }
}
