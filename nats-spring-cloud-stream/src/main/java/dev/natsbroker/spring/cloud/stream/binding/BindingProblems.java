package dev.natsbroker.spring.cloud.stream.binding;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The current problems of bindings, for the binder's health indicator. Thread-safe. */
public final class BindingProblems {

    private final Map<String, String> problems = new ConcurrentSkipListMap<>();

    /** Records the problem of a binding, or clears it if null. Returns whether that is a change. */
    public boolean set(String binding, @Nullable String problem) {
        return !Objects.equals(problem, problem == null ? problems.remove(binding) : problems.put(binding, problem));
    }

    /** The problems by binding name. */
    public Map<String, String> all() {
        return new TreeMap<>(problems);
    }
}
