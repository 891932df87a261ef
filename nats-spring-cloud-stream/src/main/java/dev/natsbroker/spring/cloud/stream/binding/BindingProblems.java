package dev.natsbroker.spring.cloud.stream.binding;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The current problems of bindings, for the binder's health indicator. Thread-safe. */
public final class BindingProblems {

    private final Map<String, String> problems = new ConcurrentSkipListMap<>();
    private final Map<String, LongSupplier> failed = new ConcurrentSkipListMap<>();

    /** Records the problem of a binding, or clears it if null. Returns whether that is a change. */
    public boolean set(String binding, @Nullable String problem) {
        return !Objects.equals(problem, problem == null ? problems.remove(binding) : problems.put(binding, problem));
    }

    /** The problems by binding name. */
    public Map<String, String> all() {
        return new TreeMap<>(problems);
    }

    /** Sets what counts the messages of a binding that stay unacknowledged after their attempts; null when the binding stops. */
    public void countFailedBy(String binding, @Nullable LongSupplier count) {
        if (count == null) {
            failed.remove(binding);
        } else {
            failed.put(binding, count);
        }
    }

    /** Those counts by binding name, where there are such messages. */
    public Map<String, Long> failed() {
        Map<String, Long> counts = new TreeMap<>();
        failed.forEach((binding, count) -> counts.put(binding, count.getAsLong()));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }
}
