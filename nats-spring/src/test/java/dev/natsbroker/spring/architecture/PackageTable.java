package dev.natsbroker.spring.architecture;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which package of this module may use which others, besides the root and, from above them, {@code partition} and those of {@code client}. A package without a row does not
 * belong to the module yet: it is added here, with its row, in the commit that makes it.
 */
final class PackageTable {
    static final String BASE = "dev.natsbroker.spring";

    private static final String RUN = "listener.jetstream.run";
    private static final String QUEUE = "listener.jetstream.queue";
    private static final String ADMIT = "listener.jetstream.admit";
    private static final String CALL = "listener.jetstream.call";
    private static final String DECIDE = "listener.jetstream.decide";
    private static final String ANSWER = "listener.jetstream.answer";
    private static final String FAILED = "listener.jetstream.failed";
    private static final Set<String> BELOW_STAGES = Set.of(
            "listener.jetstream",
            "listener.jetstream.consumer",
            "listener",
            "listener.method",
            "transaction",
            "core",
            "support",
            "support.converter");

    private static final Map<String, Set<String>> ALLOWED = new LinkedHashMap<>();

    static {
        row("");
        row("support.converter");
        row("support", "support.converter");
        row("partition", "support", "client");
        row("client.wire", "support");
        row("client", "support");
        row("client.producer", "support");
        row("client.pull");
        row("client.dial");
        row("observation");
        row("change");
        row("result", "support", "support.converter");
        row("event", "support");
        row("core.connection", "event", "support");
        row("core", "core.connection", "event", "observation", "support", "support.converter");
        row("bucket", "core", "support");
        row("kv", "bucket", "topology", "core", "support", "support.converter");
        row("object", "bucket", "core", "support.converter");
        row("cache", "bucket", "kv", "support.converter");
        row("lock", "bucket", "core", "kv");
        row("session", "bucket", "kv");
        row("transaction", "result", "core", "support", "support.converter");
        row("outbox.table", "transaction", "core", "support");
        row("outbox", "outbox.table", "transaction", "core", "observation", "support");
        row(
                "reactive",
                "bucket",
                "core",
                "core.connection",
                "listener.jetstream.source",
                "observation",
                "kv",
                "object",
                "support",
                "support.converter");
        row("topology", "core", "core.connection", "support");
        row("listener.method", "result", "core", "support", "support.converter");
        row("listener", "result", "event", "listener.method", "core", "observation", "support", "support.converter");
        row("listener.jetstream.consumer", "topology", "core", "support");
        row("listener.jetstream.source", "listener", "core");
        row("listener.jetstream.lag", "listener.jetstream.source", "core");
        row(
                "listener.jetstream",
                "listener.jetstream.consumer",
                "listener",
                "listener.method",
                "topology",
                "transaction",
                "core",
                "support");
        row(
                "listener.jetstream.outbound",
                "listener.method",
                "listener.jetstream.consumer",
                "listener",
                "core",
                "support");
        row(
                "listener.jetstream.deadletter",
                "listener.jetstream.consumer",
                "listener.jetstream.outbound",
                "listener",
                "topology",
                "core",
                "support");
        row("listener.jetstream.partition", "listener.jetstream.consumer", ANSWER, "topology", "core");
        // The stages of a listener, from the last. Each may use only later ones; a source knows no more than its sink.
        stage(ANSWER, "listener.jetstream.deadletter", "listener.jetstream.outbound");
        stage(FAILED, ANSWER, "listener.jetstream.deadletter");
        stage(DECIDE, ANSWER);
        stage(CALL, DECIDE, ANSWER, "listener.jetstream.outbound", "result");
        stage(ADMIT, CALL, DECIDE, ANSWER, "listener.jetstream.partition");
        stage(QUEUE, ADMIT, CALL, DECIDE, ANSWER);
        stage(
                RUN,
                FAILED,
                "listener.jetstream.source",
                QUEUE,
                ADMIT,
                CALL,
                DECIDE,
                ANSWER,
                "listener.jetstream.partition",
                "listener.jetstream.deadletter",
                "listener.jetstream.lag",
                "topology");
        row(
                "listener.kv",
                "bucket",
                "result",
                "listener.jetstream",
                "listener",
                "listener.method",
                "kv",
                "core",
                "support.converter");
        row(
                "config",
                "result",
                RUN,
                CALL,
                "listener.kv",
                "listener.jetstream",
                "listener",
                "event",
                "listener.method",
                "topology",
                "transaction",
                "kv",
                "core",
                "support",
                "support.converter");
        row(
                "permission",
                RUN,
                FAILED,
                "core.connection",
                "config",
                "listener.kv",
                "listener.jetstream",
                "listener",
                "listener.method",
                "topology",
                "core",
                "support");
        row("service", "config", "listener", "listener.method", "core", "support.converter");
        row("asyncapi", "config", "listener.method", "topology", "core", "support.converter");
        row(
                "avro",
                "config",
                "listener.jetstream",
                "listener.method",
                "topology",
                "bucket",
                "kv",
                "core",
                "support.converter");
        row("callout", "config", "listener", "listener.method", "core", "support");
        row("callout.oidc", "callout", "support");
        row("exchange", "listener.method", "core", "reactive", "support", "support.converter");
        row(
                "annotation",
                "callout",
                "service",
                "config",
                "listener.kv",
                "listener.jetstream",
                "listener",
                "listener.method",
                "topology",
                "transaction",
                "core",
                "support.converter");
    }

    private PackageTable() {}

    private static void row(String name, String... allowed) {
        ALLOWED.put(name, Set.of(allowed));
    }

    private static void stage(String name, String... allowed) {
        Set<String> all = new TreeSet<>(BELOW_STAGES);
        all.addAll(Set.of(allowed));
        ALLOWED.put(name, all);
    }

    static Set<String> rows() {
        return new TreeSet<>(ALLOWED.keySet());
    }

    static boolean allows(String user, String used) {
        return used.isEmpty()
                || used.equals("partition") && !user.startsWith("support")
                || used.startsWith("client") && !user.startsWith("support") && !user.equals("partition")
                || user.equals(used)
                || ALLOWED.getOrDefault(user, Set.of()).contains(used);
    }

    static boolean contains(String packageName) {
        return packageName.equals(BASE) || packageName.startsWith(BASE + ".");
    }

    /** The name used in the table, "" for the base package itself. */
    static String nameOf(String packageName) {
        return packageName.equals(BASE) ? "" : packageName.substring(BASE.length() + 1);
    }
}
