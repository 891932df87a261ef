package dev.natsbroker.broker.architecture;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which package of the engine may use which others. A package may use those in its row, nothing else; a package
 * without a row does not belong to the engine yet. A new package is added here, with its reason, in the commit that
 * makes it.
 */
final class PackageTable {

    static final String BASE = "dev.natsbroker.broker";

    /** Whoever may use this package may use those below it, whose types its methods take and return. */
    private static final String ENGINE = "jetstream.engine";

    /** What a stream is made of. */
    private static final String[] STREAM_PARTS = {
        "jetstream.stream.core",
        "jetstream.stream.check",
        "jetstream.stream.schedule",
        "jetstream.stream.batch",
        "jetstream.stream.origin",
        "jetstream.stream.read"
    };

    private static final Map<String, Set<String>> ALLOWED = new LinkedHashMap<>();

    static {
        row("text");
        row("subject", "text");
        row("log", "text");
        row("refusal");
        row("runtime", "log", "text");
        row("message", "json", "subject");
        row("protocol", "json", "message", "subject");
        row("config.conf", "runtime", "text");
        row("config.flags", "config.conf", "text");
        row("config.value", "config.conf", "subject", "runtime", "text");
        row("config.option", "config.conf", "config.value");
        row("config.reader", "config", "config.conf", "config.option", "config.value", "subject", "runtime", "text");
        // The released ConfigLoader calls the readers: see PackageDependenciesTest.shouldBeFreeOfPackageCycles.
        row(
                "config",
                "config.reader",
                "config.conf",
                "config.option",
                "config.flags",
                "config.value",
                "subject",
                "runtime",
                "text");
        row("auth", "protocol", "config", "config.option", "message", "subject", "runtime", "text");
        row("account", "auth", "config", "message", "subject", "runtime");
        row("events", "json", "message", "runtime");
        row("trace", "account", "json", "message", "subject");
        row("routing", "trace", "account", "config", "json", "message", "subject", "runtime");
        row("link", "lane", "routing", "account", "auth", "protocol", "message", "runtime");
        row(
                "connection",
                "link",
                "routing",
                "account",
                "trace",
                "auth",
                "events",
                "protocol",
                "message",
                "subject",
                "config",
                "runtime");
        row("transport", "connection", "link", "auth", "protocol", "config", "disk", "runtime", "text");
        row("websocket", "transport", "connection", "link", "protocol", "config", "runtime");
        row("mqtt.packet");
        row("mqtt.message", "mqtt.packet", "message", "subject", "jetstream.model");
        mqttRow("mqtt.store");
        mqttRow("mqtt.legacy", "mqtt.store");
        mqttRow("mqtt.session", "mqtt.legacy", "mqtt.store", "operation");
        mqttRow("mqtt", "mqtt.session", "mqtt.store", "auth", "protocol");
        clusterRow("cluster", "s2");
        clusterRow("cluster.route", "cluster");
        clusterRow("cluster.leaf", "cluster");
        clusterRow("cluster.gateway", "cluster");
        row("json", "text");
        row("jwt", "transport", "auth", "config", "disk", "json", "message", "subject", "runtime", "text");
        row("s2");
        row("disk");
        row("vitals", "disk", "runtime");
        row("replication");
        row(
                "replication.network",
                "replication",
                "cluster",
                "link",
                "routing",
                "account",
                "message",
                "subject",
                "runtime");
        row("replication.log", "replication", "disk");
        row("replication.ratis", "replication.log", "replication", "disk");
        row("operation", "runtime");
        row("lane", "operation", "message", "subject", "runtime");
        row("jetstream.model", "json", "subject", "runtime", "text");
        row("jetstream.info", "jetstream.model", "json");
        row("jetstream.rules", "jetstream.model", "json", "subject", "runtime", "text");
        row("jetstream.journal.legacy", "disk");
        row("jetstream.blob", "disk");
        row("jetstream.journal", "jetstream.blob", "jetstream.journal.legacy", "disk", "runtime");
        jetStreamRow("jetstream.store", "jetstream.journal", "jetstream.model");
        jetStreamRow("jetstream.store.file.format", "jetstream.blob", "jetstream.store", "s2");
        fileStoreRow("jetstream.store.file.state");
        fileStoreRow("jetstream.store.file.lsm");
        fileStoreRow("jetstream.store.file.subjects", "jetstream.store.file.state", "jetstream.store.file.lsm");
        fileStoreRow("jetstream.store.file.ids", "jetstream.store.file.state", "jetstream.store.file.lsm");
        fileStoreRow("jetstream.store.file.metadata", "jetstream.store.file.state", "jetstream.store.file.ids");
        fileStoreRow(
                "jetstream.store.file.segment",
                "jetstream.store.file.state",
                "jetstream.store.file.subjects",
                "jetstream.store.file.lsm");
        fileStoreRow(
                "jetstream.store.file",
                "jetstream.store.file.segment",
                "jetstream.store.file.metadata",
                "jetstream.store.file.subjects",
                "jetstream.store.file.ids",
                "jetstream.store.file.lsm",
                "jetstream.store.file.state");
        jetStreamRow("jetstream.store.memory", "jetstream.store", "jetstream.model");
        jetStreamRow("jetstream.stream.message", "jetstream.store", "jetstream.model");
        streamRow("jetstream.stream.core");
        streamRow("jetstream.stream.schedule", "jetstream.stream.core");
        streamRow("jetstream.stream.check", "jetstream.stream.schedule", "jetstream.stream.core");
        streamRow(
                "jetstream.stream.batch",
                "jetstream.stream.check",
                "jetstream.stream.schedule",
                "jetstream.stream.core");
        streamRow("jetstream.stream.origin", "jetstream.stream.core");
        streamRow("jetstream.stream.read", "jetstream.stream.core");
        streamRow("jetstream.stream", STREAM_PARTS);
        streamRow("jetstream.consumer", with(STREAM_PARTS, "jetstream.stream"));
        jetStreamRow(
                "jetstream.engine.encryption",
                "jetstream.engine.disk",
                "jetstream.blob",
                "jetstream.journal",
                "jetstream.journal.legacy");
        streamRow(
                "jetstream.redrive",
                "operation",
                "jetstream.consumer",
                "jetstream.stream",
                "jetstream.stream.core",
                "jetstream.peer");
        streamRow("jetstream.partition", "account", "routing");
        streamRow("jetstream.engine.limits", "jetstream.stream.core");
        streamRow("jetstream.engine.legacy", "jetstream.engine.storage");
        streamRow(
                "jetstream.engine.disk",
                "jetstream.blob",
                "jetstream.journal.legacy",
                "jetstream.store.file",
                "jetstream.store.file.format",
                "jetstream.store.file.segment");
        streamRow(
                "jetstream.engine.log",
                "replication",
                "jetstream.blob",
                "jetstream.stream.core",
                "jetstream.store.file",
                "jetstream.store.file.segment");
        streamRow(
                "jetstream.engine.storage",
                "jetstream.engine.log",
                "jetstream.stream.core",
                "jetstream.store.file",
                "jetstream.store.file.metadata",
                "account");
        streamRow(
                "jetstream.engine",
                with(
                        STREAM_PARTS,
                        "jetstream.stream",
                        "jetstream.consumer",
                        "jetstream.redrive",
                        "jetstream.store.file",
                        "jetstream.store.file.format",
                        "jetstream.store.file.metadata",
                        "jetstream.store.file.segment",
                        "jetstream.store.file.lsm",
                        "jetstream.store.memory",
                        "jetstream.partition",
                        "replication",
                        "account",
                        "routing"));
        row("jetstream.peer", "replication", "jetstream.model", "json", "runtime");
        row(
                "jetstream.replica",
                "jetstream.blob",
                "jetstream.peer",
                "replication",
                "jetstream.model",
                "disk",
                "runtime");
        replicaRow(
                "jetstream.group",
                "jetstream.blob",
                "jetstream.store.file",
                "jetstream.store.file.format",
                "jetstream.stream",
                "jetstream.stream.core",
                "jetstream.stream.read");
        replicaRow("jetstream.meta");
        streamRow("jetstream.takeover.format", "jetstream.store.file.format", "s2");
        streamRow(
                "jetstream.takeover",
                "jetstream.takeover.format",
                "jetstream.engine",
                "jetstream.peer",
                "jetstream.store.file",
                "jetstream.store.file.format",
                "jetstream.store.file.segment",
                "jetstream.store.file.metadata",
                "jetstream.stream.core");
        streamRow("jetstream.move", "jetstream.engine");
        replicaRow(
                "jetstream.cluster",
                "operation",
                "jetstream.consumer",
                "jetstream.group",
                "jetstream.meta",
                "jetstream.move",
                "jetstream.partition",
                "jetstream.takeover",
                "jetstream.takeover.format",
                "jetstream.stream",
                "account");
        row("jetstream.api.archive", "s2", "disk", "text", "jetstream.store");
        streamRow(
                "jetstream.api",
                with(
                        STREAM_PARTS,
                        "jetstream.stream",
                        "jetstream.consumer",
                        "jetstream.redrive",
                        "jetstream.engine",
                        "jetstream.api.archive",
                        "operation",
                        "jetstream.takeover.format",
                        "jetstream.cluster",
                        "jetstream.meta",
                        "jetstream.peer",
                        "account",
                        "auth",
                        "routing"));
        row("monitoring.refusals", "lane", "runtime");
        monitoringRow("monitoring");
        monitoringRow("monitoring.vitals", "monitoring");
        monitoringRow("monitoring.jetstream", "monitoring", "jetstream.peer", "operation");
        monitoringRow(
                "monitoring.findings",
                "monitoring.vitals",
                "monitoring.jetstream",
                "monitoring",
                "jetstream.peer",
                "operation");
        monitoringRow(
                "monitoring.meters", "monitoring.findings", "monitoring.pages", "monitoring.jetstream", "monitoring");
        monitoringRow("monitoring.pages", "text", "monitoring.findings", "monitoring.jetstream", "monitoring");
        monitoringRow("system", "jwt", "trace", "monitoring.pages", "monitoring.jetstream", "monitoring");
        serviceRow("server.service", "text", "jetstream.engine", "websocket", "system");
        serviceRow("server.accounts", "cluster", "routing", "jetstream.model");
        serviceRow("server.auth", "system");
        serviceRow("server.clients", "connection", "protocol", "websocket");
        serviceRow("mqtt.port", "mqtt", "mqtt.store", "connection", "websocket", "json");
        monitoringRow(
                "console",
                "server.service",
                "server.clients",
                "system",
                "monitoring.pages",
                "monitoring.jetstream",
                "monitoring",
                "websocket",
                "config.conf");
        serviceRow(
                "server.cluster",
                "server.clients",
                "connection",
                "cluster",
                "cluster.route",
                "cluster.gateway",
                "cluster.leaf",
                "routing",
                "websocket",
                "jetstream.cluster",
                "jetstream.peer");
        serviceRow(
                "server.jetstream",
                "connection",
                "events",
                "jetstream.takeover",
                "jetstream.api",
                "jetstream.cluster",
                "jetstream.engine",
                "jetstream.info",
                "jetstream.model",
                "jetstream.peer",
                "replication",
                "replication.network",
                "replication.ratis");
        serviceRow("server.admin", "system", "cluster.leaf", "jetstream.model");
        // Opens the services; only the root depends on it.
        row("server", ALLOWED.keySet().toArray(String[]::new));
        row(
                "",
                "auth",
                "server",
                "server.service",
                "config",
                "config.conf",
                "disk",
                "monitoring",
                "runtime",
                "transport",
                "jetstream.engine");
    }

    private PackageTable() {}

    private static void row(String name, String... allowed) {
        ALLOWED.put(name, new LinkedHashSet<>(Arrays.asList(allowed)));
    }

    /** MQTT reaches JetStream only by messages, so it knows none of its engine. */
    private static void mqttRow(String name, String... allowed) {
        row(
                name,
                with(
                        allowed,
                        "mqtt.message",
                        "mqtt.packet",
                        "jetstream.model",
                        "connection",
                        "link",
                        "routing",
                        "account",
                        "config",
                        "json",
                        "message",
                        "subject",
                        "runtime"));
    }

    /** What every service of a broker may use. */
    private static void serviceRow(String name, String... allowed) {
        row(
                name,
                with(
                        allowed,
                        "server.service",
                        "monitoring",
                        "transport",
                        "link",
                        "lane",
                        "jwt",
                        "account",
                        "auth",
                        "config",
                        "disk",
                        "message",
                        "subject",
                        "runtime"));
    }

    /** What everything about other servers may use. */
    private static void clusterRow(String name, String... allowed) {
        Set<String> row = new LinkedHashSet<>(Arrays.asList(allowed));
        row.addAll(List.of(
                "websocket",
                "transport",
                "link",
                "routing",
                "trace",
                "account",
                "auth",
                "protocol",
                "json",
                "message",
                "subject",
                "config",
                "runtime",
                "text"));
        ALLOWED.put(name, row);
    }

    /** What all packages of JetStream may use. */
    private static void jetStreamRow(String name, String... allowed) {
        Set<String> row = new LinkedHashSet<>(Arrays.asList(allowed));
        row.addAll(List.of("json", "disk", "lane", "events", "config", "message", "subject", "runtime", "text"));
        ALLOWED.put(name, row);
    }

    /** What the parts of the file store may use. */
    private static void fileStoreRow(String name, String... allowed) {
        jetStreamRow(
                name,
                with(
                        allowed,
                        "jetstream.store.file.format",
                        "jetstream.store",
                        "jetstream.journal",
                        "jetstream.blob",
                        "jetstream.model"));
    }

    /** Monitoring looks at everything, and nobody depends on it. */
    private static void monitoringRow(String name, String... allowed) {
        Set<String> row = new LinkedHashSet<>(Arrays.asList(allowed));
        row.addAll(List.of(
                "monitoring.refusals",
                "cluster",
                "cluster.route",
                "cluster.leaf",
                "cluster.gateway",
                "jetstream.engine",
                "jetstream.cluster",
                "jetstream.meta",
                "jetstream.replica",
                "replication",
                "jetstream.consumer",
                "jetstream.stream",
                "jetstream.stream.core",
                "jetstream.stream.message",
                "jetstream.store",
                "jetstream.journal",
                "jetstream.rules",
                "jetstream.info",
                "jetstream.model",
                "json",
                "lane",
                "transport",
                "connection",
                "link",
                "routing",
                "events",
                "account",
                "auth",
                "config",
                "protocol",
                "message",
                "runtime",
                "subject"));
        ALLOWED.put(name, row);
    }

    /** Everything around streams knows their messages, stores and configurations. */
    private static void streamRow(String name, String... allowed) {
        jetStreamRow(
                name,
                with(
                        allowed,
                        "jetstream.stream.message",
                        "jetstream.store",
                        "jetstream.journal",
                        "jetstream.rules",
                        "jetstream.info",
                        "jetstream.model"));
    }

    /** What the states of replicated logs, and those who use them, may use. */
    private static void replicaRow(String name, String... allowed) {
        streamRow(name, with(allowed, "jetstream.engine", "jetstream.replica", "jetstream.peer", "replication"));
    }

    private static String[] with(String[] some, String... others) {
        List<String> all = new ArrayList<>(Arrays.asList(some));
        all.addAll(Arrays.asList(others));
        return all.toArray(String[]::new);
    }

    static Set<String> rows() {
        return ALLOWED.keySet();
    }

    static boolean allows(String user, String used) {
        Set<String> row = ALLOWED.getOrDefault(user, Set.of());
        boolean mayUseEngine = user.equals(ENGINE) || row.contains(ENGINE);
        boolean readsOption = row.contains("config") && used.equals("config.option"); // the type of the constants there
        return user.equals(used)
                || readsOption
                || used.equals("refusal") // every part counts what it refuses
                || used.equals("vitals") // and reports or reads vital signs
                || row.contains(used)
                || (mayUseEngine && used.startsWith(ENGINE + "."));
    }

    /** The name used in the table for a package below the base package, "" for the base package itself. */
    static String nameOf(String packageName) {
        return packageName.equals(BASE) ? "" : packageName.substring(BASE.length() + 1);
    }
}
