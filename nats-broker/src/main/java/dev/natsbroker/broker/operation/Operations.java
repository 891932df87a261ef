package dev.natsbroker.broker.operation;

import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/** The operations that are in progress on one thread, which owns this list. */
public final class Operations {
    private static final Duration STUCK_AFTER = Duration.ofSeconds(8);

    /** Thousands of streams may wait for the same reason. */
    private static final int WARNINGS_AT_ONCE = 10;

    final Executor owner;
    private final Set<Operation<?>> running = new LinkedHashSet<>();
    private final Set<Operation<?>> reported = new HashSet<>();

    public Operations(Executor owner) {
        this.owner = owner;
    }

    void add(Operation<?> operation) {
        running.add(operation);
    }

    void remove(Operation<?> operation) {
        running.remove(operation);
        reported.remove(operation);
    }

    /** In the order in which they were started. */
    public List<OperationStatus> list() {
        return running.stream().map(Operation::status).toList();
    }

    /** Logs each watched operation that has got stuck, once. Called about once a second. */
    public void review(ServerLog log) {
        reported.removeIf(operation -> !isStuck(operation));
        running.stream()
                .filter(operation -> operation.isWatched() && isStuck(operation) && !reported.contains(operation))
                .limit(WARNINGS_AT_ONCE)
                .toList()
                .forEach(operation -> report(operation, log));
    }

    private static boolean isStuck(Operation<?> operation) {
        return operation.stalled().compareTo(STUCK_AFTER) >= 0;
    }

    private void report(Operation<?> operation, ServerLog log) {
        reported.add(operation);
        OperationStatus status = operation.status();
        log.warn("JetStream: the " + status.kind() + " of stream '" + status.account() + " > " + status.stream()
                + "' has made no progress for " + operation.stalled().toSeconds() + " s. It is in state "
                + status.state() + ", and waits for " + status.waitsFor()
                + (status.lastError().isEmpty() ? "" : "; the last error was: " + status.lastError()));
    }
}
