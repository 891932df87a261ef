package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.LoopQueues;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The pages that show process internals, for troubleshooting. */
public final class InternalPages {
    private static final int OK = 200;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final BrokerView view;

    public InternalPages(BrokerView view) {
        this.view = view;
    }

    /** Tasks that wait in a queue of the server. */
    record Queue(int pending) {}

    /**
     * The page {@code /debug/vars}. The command line is cut to the program: arguments of a JVM may hold secrets.
     */
    record Variables(List<String> cmdline, Memory memstats) {}

    /** Memory of the process under the names of Go's runtime, as far as a JVM has them. */
    record Memory(
            @JsonName("Alloc") long alloc,
            @JsonName("Sys") long sys,
            @JsonName("HeapAlloc") long heapAlloc,
            @JsonName("HeapSys") long heapSys,
            @JsonName("HeapIdle") long heapIdle,
            @JsonName("HeapInuse") long heapInuse,
            @JsonName("PauseTotalNs") long pauseTotalNs,
            @JsonName("NumGC") long numGc) {}

    /** The stacks of all threads. */
    public Page stacks() {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(namedStacks()).forEach((name, frames) -> {
            text.append(name).append('\n');
            for (StackTraceElement frame : frames) {
                text.append("\tat ").append(frame).append('\n');
            }
            text.append('\n');
        });
        return new Page(OK, Page.JSON, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, StackTraceElement[]> namedStacks() {
        Map<String, StackTraceElement[]> named = new TreeMap<>();
        Thread.getAllStackTraces()
                .forEach((thread, frames) -> named.put(
                        "thread \"" + thread.getName() + "\" " + thread.threadId() + " [" + thread.getState() + "]:",
                        frames));
        return named;
    }

    /** The queues of the event loops; empty ones only if all are requested. */
    public Page queues(Query query) {
        boolean all = query.flag("all");
        String filter = query.text("queues");
        Map<String, Queue> queues = new TreeMap<>();
        for (LoopContext loop : view.loops()) {
            String name = "event-loop-" + loop.index();
            int pending = LoopQueues.pendingTasks(loop);
            if ((all || pending > 0) && name.contains(filter)) {
                queues.put(name, new Queue(pending));
            }
        }
        return Page.json(queues);
    }

    public Page variables() {
        Runtime runtime = Runtime.getRuntime();
        long sys = runtime.totalMemory();
        long idle = runtime.freeMemory();
        long pauses = 0;
        long collections = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            pauses += Math.max(0, collector.getCollectionTime()) * NANOS_PER_MILLI;
            collections += Math.max(0, collector.getCollectionCount());
        }
        Memory memory = new Memory(sys - idle, sys, sys - idle, sys, idle, sys - idle, pauses, collections);
        String program = ProcessHandle.current().info().command().orElse("java");
        byte[] json = GoJson.indented(new Variables(List.of(program), memory));
        return new Page(OK, Page.JSON + "; charset=utf-8", json);
    }
}
