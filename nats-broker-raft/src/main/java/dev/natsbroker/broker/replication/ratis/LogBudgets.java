package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.ServerBudget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The disk and memory that the logs of a server share. Thread-safe. */
final class LogBudgets {

    /** The entries on disk, and the spare files. */
    final ServerBudget files = new ServerBudget(ServerBudget.USUAL_GROUPS);

    /** The entries in memory. */
    final ServerBudget recent;

    private final Supplier<ServerBudget> ofHeap;
    private final Map<String, ServerBudget> windows = new ConcurrentHashMap<>();

    LogBudgets(Supplier<ServerBudget> ofHeap) {
        this.ofHeap = ofHeap;
        this.recent = ofHeap.get();
    }

    /** The entries in flight to one server. They share its route, and wait in its memory for its disk. */
    ServerBudget windowTo(String server) {
        return windows.computeIfAbsent(server, any -> ofHeap.get());
    }
}
