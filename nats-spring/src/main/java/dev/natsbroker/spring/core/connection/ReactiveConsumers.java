package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.support.Secrets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The reactive consumers of one connection, for the shutdown, the health and the meters. Loads without Reactor. Thread-safe. */
public final class ReactiveConsumers {
    /** An application can make up consumer names without end. */
    private static final int FAILURES_MAX = 100;

    /** One subscription to a consumer. */
    public interface Member {
        /** Stops pulling, and completes when the deliveries in progress are acknowledged. */
        CompletableFuture<?> pause();

        void resume();

        /** The application has ended. */
        default void close() {}
    }

    private final Set<Member> members = ConcurrentHashMap.newKeySet();
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<?>> closing = new ConcurrentHashMap<>();
    private volatile boolean isStopped;

    public void add(Member member) {
        members.add(member);
    }

    public void remove(Member member) {
        members.remove(member);
    }

    /** A cancelled subscription to a consumer has a pull request open until {@code closed} completes. */
    public void closing(String consumer, CompletableFuture<?> closed) {
        CompletableFuture<?> all = closing.merge(consumer, closed, CompletableFuture::allOf);
        all.thenRun(() -> closing.remove(consumer, all));
    }

    /** Completes when the subscriptions to a consumer that are cancelled now get no further messages. */
    public CompletableFuture<?> whenClosed(String consumer) {
        return closing.getOrDefault(consumer, CompletableFuture.completedFuture(true));
    }

    public void failed(String consumer, String reason) {
        if (failures.size() >= FAILURES_MAX) {
            failures.keySet().stream().findAny().ifPresent(failures::remove);
        }
        failures.put(consumer, Secrets.hide(reason));
    }

    public void recovered(String consumer) {
        failures.remove(consumer);
    }

    /** The reasons by {@code stream/consumer}, for those that have not been consumed again since. */
    public Map<String, String> failures() {
        return new TreeMap<>(failures);
    }

    /** Completes when the deliveries in progress are acknowledged, at the latest after {@code timeout}. A second call does not wait again. */
    public CompletableFuture<?> stop(Duration timeout) {
        Stream<Member> running = isStopped ? Stream.empty() : members.stream();
        isStopped = true;
        return CompletableFuture.allOf(running.map(Member::pause).toArray(CompletableFuture[]::new))
                .thenApply(idle -> true)
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    public void close() {
        members.forEach(Member::close);
    }

    public void start() {
        isStopped = false;
        members.forEach(Member::resume);
    }
}
