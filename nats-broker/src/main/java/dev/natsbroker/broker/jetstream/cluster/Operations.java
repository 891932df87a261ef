package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The operations that are in progress on this server. Owned by the control lane. */
final class Operations {

    private static final Duration STUCK_AFTER = Duration.ofSeconds(8);

    /** Thousands of streams may wait for the same reason. */
    private static final int WARNINGS_AT_ONCE = 10;

    private final ServerLog log;
    private final Set<Operation<?>> running = new LinkedHashSet<>();
    private final Set<Operation<?>> reported = new HashSet<>();

    Operations(ServerLog log) {
        this.log = log;
    }

    void add(Operation<?> operation) {
        running.add(operation);
    }

    void remove(Operation<?> operation) {
        running.remove(operation);
        reported.remove(operation);
    }

    /** In the order in which they were started. */
    List<ClusterFigures.StreamOperation> list() {
        return running.stream().map(Operation::status).toList();
    }

    /** Logs each operation that has got stuck, once. Called about once a second. */
    void review() {
        reported.removeIf(operation -> !isStuck(operation));
        running.stream()
                .filter(operation -> isStuck(operation) && !operation.isQueued() && !reported.contains(operation))
                .limit(WARNINGS_AT_ONCE)
                .toList()
                .forEach(this::report);
    }

    private static boolean isStuck(Operation<?> operation) {
        return operation.stalled().compareTo(STUCK_AFTER) >= 0;
    }

    private void report(Operation<?> operation) {
        reported.add(operation);
        ClusterFigures.StreamOperation status = operation.status();
        log.warn("JetStream: the " + status.kind() + " of stream " + operation.key + " has made no progress for "
                + operation.stalled().toSeconds() + " s. It is in state " + status.state() + ", and waits for "
                + status.waitsFor()
                + (status.lastError().isEmpty() ? "" : "; the last error was: " + status.lastError()));
    }
}
