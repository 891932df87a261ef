package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.config.ExporterMeterOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.Query;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** One reading of the monitoring pages, as prometheus-nats-exporter turns them into metrics. Used once, by one thread. */
final class ExporterSamples {
    /** Parts of {@code /varz} that have no metrics. */
    private static final Set<String> SKIPPED = Set.of(
            "leaf",
            "cluster_tls_timeout",
            "cluster_cluster_port",
            "cluster_auth_timeout",
            "gateway_port",
            "gateway_auth_timeout",
            "gateway_tls_timeout");

    /** Strings that are exported as the label {@code value} of a metric with the value 1. */
    private static final Set<String> LABELS = Set.of("server_id", "server_name", "version", "domain", "leader", "name");

    /** Times that are shown in milliseconds since 1970. */
    private static final Set<String> TIMES = Set.of("start", "config_load_time");

    private static final List<String> TRAFFIC = List.of("in_msgs", "out_msgs", "in_bytes", "out_bytes");
    private static final Pattern DURATION_PART = Pattern.compile("([\\d.]+)(\\D+)");
    private static final Map<String, Double> SECONDS =
            Map.of("ns", 1e-9, "\u00b5s", 1e-6, "ms", 1e-3, "s", 1.0, "m", 60.0, "h", 3600.0);

    private final Pages pages;
    private final ExporterMeterOptions options;
    private final JsonNode varz;
    private final Tags server;
    private final Map<Series, Double> samples = new HashMap<>();

    ExporterSamples(Pages pages, ExporterMeterOptions options) {
        this.pages = pages;
        this.options = options;
        this.varz = page("/varz", "");
        this.server = Tags.of("server_id", text(varz, "server_id"));
    }

    Map<Series, Double> read() {
        addAll("varz", "", varz);
        addAll("subsz", "", page("/subsz", ""));
        addAll("routez", "", page("/routez", ""));
        addConnections(page("/connz", ""));
        addGateways(page("/gatewayz", ""));
        addLeafNodes(page("/leafz", ""));
        page("/accstatz", "unused=1").path("account_statz").forEach(this::addAccount);
        addHealth("healthz", "");
        addHealth("healthz_js_enabled_only", "js-enabled-only=1");
        addHealth("healthz_js_server_only", "js-server-only=1");
        new ExporterJetStreamSamples(
                        Objects.requireNonNullElse(options.prefix(), "jetstream"), text(varz, "server_name"), samples)
                .add(page("/jsz", "consumers=1&config=1&raft=1&limit=" + Integer.MAX_VALUE), server);
        return samples;
    }

    private JsonNode page(String path, String query) {
        return GoJson.tree(
                Objects.requireNonNull(pages.render(path, Query.parse(query))).body());
    }

    static String text(JsonNode object, String name) {
        return object.path(name).asString("");
    }

    private void add(String name, Tags labels, double value) {
        samples.put(new Series(Objects.requireNonNullElse(options.prefix(), "gnatsd") + '_' + name, labels), value);
    }

    private void add(String name, Tags labels, JsonNode value) {
        add(name, labels, value.asDouble(0));
    }

    /** Each number of a page is a metric, named by its path. */
    private void addAll(String page, String path, JsonNode object) {
        object.forEachEntry((key, value) -> {
            String name = path + key;
            if (SKIPPED.contains(name) || key.equals("metadata")) {
                return;
            }
            if (value.isObject()) {
                addAll(page, name + '_', value);
            } else if (value.isNumber()) {
                add(page + '_' + name, server, value);
            } else if (value.isString() && TIMES.contains(key)) {
                add(page + '_' + name, server, (double)
                        Instant.parse(value.asString()).toEpochMilli());
            } else if (value.isString() && LABELS.contains(key)) {
                add(page + '_' + name, server.and("value", value.asString()), 1);
            }
        });
    }

    private void addConnections(JsonNode connz) {
        for (String name : List.of("num_connections", "total", "offset", "limit")) {
            add("connz_" + name, server, connz.path(name));
        }
        Stream.concat(TRAFFIC.stream(), Stream.of("pending_bytes", "subscriptions"))
                .forEach(name -> add(
                        "connz_" + name,
                        server,
                        connz.path("connections")
                                .valueStream()
                                .mapToDouble(each -> each.path(name).asDouble(0))
                                .sum()));
    }

    private void addGateways(JsonNode gatewayz) {
        Tags own = server.and("gateway_name", text(gatewayz, "name"));
        Instant now = Instant.parse(text(gatewayz, "now"));
        gatewayz.path("outbound_gateways")
                .forEachEntry(
                        (name, remote) -> addGateway("outbound", own.and("remote_gateway_name", name), remote, now));
        gatewayz.path("inbound_gateways")
                .forEachEntry((name, remotes) -> remotes.forEach(
                        remote -> addGateway("inbound", own.and("remote_gateway_name", name), remote, now)));
    }

    private void addGateway(String direction, Tags cluster, JsonNode remote, Instant now) {
        JsonNode connection = remote.path("connection");
        Tags labels = cluster.and("cid", text(connection, "cid"));
        String start = "gatewayz_" + direction + "_gateway_";
        Instant opened = Instant.parse(text(connection, "start"));
        Instant active = Instant.parse(text(connection, "last_activity"));
        add(start + "configured", labels, remote.path("configured").asBoolean(false) ? 1 : 0);
        add(start + "conn_start_time_seconds", labels, (double) opened.getEpochSecond());
        add(start + "conn_last_activity_seconds", labels, (double) active.getEpochSecond());
        add(start + "conn_uptime_seconds", labels, (double)
                Math.max(0, Duration.between(opened, now).toSeconds()));
        add(start + "conn_idle_seconds", labels, (double)
                Math.max(0, Duration.between(active, now).toSeconds()));
        add(start + "conn_pending_bytes", labels, connection.path("pending_bytes"));
        add(start + "conn_subscriptions", labels, connection.path("subscriptions"));
        addTraffic(start, labels, connection);
    }

    private void addLeafNodes(JsonNode leafz) {
        add("leafz_conn_nodes_total", server, leafz.path("leafnodes"));
        for (JsonNode leaf : leafz.path("leafs")) {
            Tags labels = server.and("account", text(leaf, "account"), "account_id", text(leaf, "account"))
                    .and("ip", text(leaf, "ip"), "port", text(leaf, "port"), "name", text(leaf, "name"));
            add("leafz_info", labels, 1);
            add("leafz_conn_subscriptions_total", labels, leaf.path("subscriptions"));
            addTraffic("leafz_", labels, leaf);
        }
    }

    private void addTraffic(String start, Tags labels, JsonNode connection) {
        TRAFFIC.forEach(name -> add(start + "conn_" + name, labels, connection.path(name)));
        double roundTrip = DURATION_PART
                .matcher(text(connection, "rtt"))
                .results()
                .mapToDouble(part -> Double.parseDouble(part.group(1)) * SECONDS.getOrDefault(part.group(2), 0.0))
                .sum();
        add(start + "conn_rtt", labels, roundTrip);
    }

    private void addAccount(JsonNode account) {
        Tags labels = server.and(
                "account",
                text(account, "acc"),
                "account_id",
                text(account, "acc"),
                "account_name",
                text(account, "name"));
        add("accstatz_current_connections", labels, account.path("conns"));
        add("accstatz_total_connections", labels, account.path("total_conns"));
        add("accstatz_subscriptions", labels, account.path("num_subscriptions"));
        add("accstatz_leaf_nodes", labels, account.path("leafnodes"));
        add("accstatz_slow_consumers", labels, account.path("slow_consumers"));
        for (String direction : List.of("sent", "received")) {
            add(
                    "accstatz_" + direction + "_messages",
                    labels,
                    account.path(direction).path("msgs"));
            add(
                    "accstatz_" + direction + "_bytes",
                    labels,
                    account.path(direction).path("bytes"));
        }
    }

    /** The first metric is 0 for a healthy server, the second 1. */
    private void addHealth(String name, String query) {
        String status = text(page("/healthz", query), "status");
        add(name + "_status", server, status.equals("ok") ? 0 : 1);
        add(name + "_status_value", server.and("value", status), status.equals("ok") ? 1 : 0);
    }
}
