package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import dev.natsbroker.broker.transport.TlsFiles;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Three real servers go through what happens on any day, and must not call for their operator. Each new finding and warning has to pass this.
 * Only while a server restarts may there be findings, which have to end before the chart's rules would alert.
 */
@Tag("full")
class OrdinaryDayTest {

    private static final List<String> SERVERS = List.of("S1", "S2", "S3");
    private static final String EPHEMERAL = "'mem_storage':true,'num_replicas':1,'inactive_threshold':300000000000";
    private static final int TIMES = 12;

    private final ChartAlerts alerts = new ChartAlerts();

    @AutoClose
    private ReplicatedCluster cluster;

    private int orders;
    private int releases;

    private final Map<String, ReservedPort> routePorts = new HashMap<>();

    @AfterEach
    void releasePorts() {
        routePorts.values().forEach(ReservedPort::close);
    }

    @BeforeEach
    void startCluster(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        SERVERS.forEach(this::start);
        cluster.awaitHealthy();
        cluster.await("the end of the start", () -> findings().isEmpty());
    }

    /** S3 has TLS on the ports for devices and leaf nodes, and the others have none. */
    private void start(String name) {
        int routePort =
                routePorts.computeIfAbsent(name, first -> new ReservedPort()).number();
        String tls = "tls { cert_file: '%s', key_file: '%s' }"
                .formatted(TlsFiles.path("server-ec.pem"), TlsFiles.path("server-ec-key.pem"));
        boolean isSecure = name.equals("S3");
        cluster.start(
                name,
                cluster.clusterBlock().replace(":-1", ":" + routePort)
                        + """
                gateway { name: C1, listen: '127.0.0.1:-1' }
                websocket { listen: '127.0.0.1:-1', %1$s }
                mqtt { listen: '127.0.0.1:-1', %2$s }
                leafnodes { listen: '127.0.0.1:-1', %2$s }
                """.formatted(isSecure ? tls : "no_tls: true", isSecure ? tls : ""));
    }

    @Test
    void shouldHaveNoFindingNoAlertAndNoWarning() throws Exception {
        deployOn("S1");
        for (String server : SERVERS) {
            checkPorts(cluster.server(server));
            deployOn(server);
            assertThat(findings()).isEmpty();
            restart(server);
        }
        deployOn("S2");

        assertThat(findings()).isEmpty();
        assertThat(alerts.fired()).isEmpty();
        assertThat(cluster.log().stream().filter(line -> !line.contains(" INFO ") && !isAboutTestSetup(line)))
                .isEmpty();
    }

    private static boolean isAboutTestSetup(String line) {
        return line.contains("Plaintext passwords") || line.contains("Websocket not configured with TLS");
    }

    /** A release of an application starts, works and is stopped. It deletes none of its consumers. */
    private void deployOn(String server) throws Exception {
        ClusterClient app = cluster.connect(server);
        releases++;
        declare(app);
        List<Subscription> readers = new ArrayList<>();
        for (String stream : List.of("state", "recent", "KV_settings")) {
            readers.add(watch(app, stream));
            ephemeral(app, stream, "puller", "'ack_policy':'explicit'");
        }
        for (int i = 0; i < TIMES; i++) {
            work(app);
        }
        app.consumeUpTo("orders", "billing", orders);
        cluster.await("the readers", () -> readers.stream().allMatch(reader -> reader.getPendingMessageCount() > 0));
        app.connection().close();
    }

    private static void declare(ClusterClient app) {
        app.create("orders", 3, "");
        app.create("state", 3, "'max_msgs_per_subject':1");
        app.create("recent", 3, "'max_msgs':" + 2 * TIMES);
        app.create("KV_settings", 3, "'max_msgs_per_subject':1,'discard':'new','allow_direct':true");
        app.consumer("orders", "billing");
    }

    private Subscription watch(ClusterClient app, String stream) {
        Subscription inbox = app.connection().subscribe(app.connection().createInbox());
        ephemeral(
                app,
                stream,
                "watcher",
                "'ack_policy':'none','max_deliver':1,'deliver_subject':'" + inbox.getSubject() + "'");
        return inbox;
    }

    private void ephemeral(ClusterClient app, String stream, String role, String config) {
        String name = role + releases;
        app.ok(
                "CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'%s','config':{'name':'%s','deliver_policy':'new',%s,%s}}"
                        .formatted(stream, name, config, EPHEMERAL));
    }

    private void work(ClusterClient app) {
        orders++;
        Stream.of("orders", "state", "recent", "KV_settings").forEach(stream -> app.publish(stream, "value-" + orders));
        Headers ifAbsent = new Headers().add("Nats-Expected-Last-Subject-Sequence", "0");
        assertThat(codeOf(app.ask("KV_settings.x", ifAbsent, "late"))).isEqualTo(10071);
        assertThat(codeOf(app.api("STREAM.INFO.absent", ""))).isEqualTo(10059);
        assertThat(codeOf(app.api("CONSUMER.INFO.orders.absent", ""))).isEqualTo(10014);
    }

    private void checkPorts(NatsBroker server) {
        Stream.of(
                        server.clientUri(),
                        server.webSocketUri(),
                        server.clusterUri(),
                        server.gatewayUri(),
                        server.leafNodeUri())
                .map(URI::getPort)
                .forEach(PortChecks::check);
        PortChecks.check(cluster.page(server.view().serverName(), "/varz")
                .at("/mqtt/port")
                .asInt());
        PortChecks.check(server.view().monitorAddress().getPort());
    }

    /** The others know the server by its address, so it returns to that. S2 leaves in lame duck mode, as a pod does. */
    private void restart(String server) throws Exception {
        if (server.equals("S2")) {
            cluster.server(server).enterLameDuckMode();
            assertThat(cluster.server(server).awaitStopped(Await.LIMIT)).isTrue();
        }
        cluster.stop(server);
        findings();
        deployOn(cluster.otherThan(server));
        findings();
        start(server);
        cluster.await("the return of " + server, () -> findings().isEmpty());
        cluster.awaitHealthy();
    }

    /** Those of all running servers, which the alerts see too. A readiness probe asks at the same time. */
    private List<JsonNode> findings() {
        cluster.names().forEach(server -> cluster.page(server, "/healthz"));
        List<JsonNode> found = cluster.names().stream()
                .flatMap(server ->
                        cluster.page(server, "/findingsz").path("findings").valueStream())
                .toList();
        alerts.evaluate(found);
        return found;
    }
}
