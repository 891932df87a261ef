package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Monitoring, limits and administration apply to MQTT clients as to others. */
class MqttOperationsTest extends MqttPortFixture {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int ADMINISTRATIVE_ACTION = 0x98;
    private static final int SERVER_SHUTTING_DOWN = 0x8b;
    private static final String ACCOUNTS = """
            system_account: SYS
            accounts {
              A {
                jetstream: enabled
                verified_sender: ["orders.>"]
                users: [{user: a, password: p}, {user: ten, password: p, limits {msgs_per_second: 10}}]
              }
              ONE { jetstream { max_consumers: 1 }, limits { max_connections: 2 }, users: [{user: one, password: p}] }
              SYS { users: [{user: sys, password: p}] }
            }
            """;

    private JsonNode ask(String endpoint, String body) {
        return nats("sys")
                .ask("$SYS.REQ.SERVER." + server.broker().serverId() + "." + endpoint, body.replace('\'', '"'))
                .json()
                .path("data");
    }

    @Test
    void shouldShowAndKickAClient() {
        start("", ACCOUNTS);
        JetStreamWire system = nats("sys");
        int events = system.listen("$SYS.ACCOUNT.A.*");
        system.expectNothing(events);
        MqttTestClient client = connect("sensor", "a");
        connect("other", "one");
        client.subscribe("a/+", 0);

        JsonNode found =
                ask("CONNZ", "{'mqtt_client':'sensor','subscriptions':true}").path("connections");
        assertThat(found).hasSize(1);
        assertThat(found.toString()).contains("\"type\":\"mqtt\"", "\"mqtt_client\":\"sensor\"", "[\"a.*\"]");
        assertThat(ask("SUBSZ", "{'subscriptions':true,'test':'a.b'}").path("subscriptions_list"))
                .hasSize(1);
        ask("KICK", "{'cid':" + found.at("/0/cid") + "}");

        expectDisconnect(client, ADMINISTRATIVE_ACTION);
        assertThat(system.next(events).payload())
                .contains("client_connect", "\"client_type\":\"mqtt\",\"client_id\":\"sensor\"");
        assertThat(system.next(events).payload()).contains("Kicked", "\"client_id\":\"sensor\"");
        assertThat(ask("CONNZ", "{'mqtt_client':'sensor','state':1}").path("connections"))
                .hasSize(1);
    }

    @Test
    void shouldShowAndApplyReloadedOptions() {
        start("", ACCOUNTS);

        server.reload(conf("max_ack_pending: 7", ACCOUNTS));

        assertThat(ask("VARZ", "").path("mqtt"))
                .hasToString(
                        "{\"host\":\"127.0.0.1\",\"port\":%d,\"tls_timeout\":2,\"ack_wait\":30000000000,\"max_ack_pending\":7}",
                        server.broker().mqttPort());
        assertThat(open(V5).connect(TestConnect.clean("a").login("a", "p")).property(TestProperty.RECEIVE_MAXIMUM))
                .isEqualTo(7);
    }

    @Test
    void shouldCountInMeters() {
        start("", ACCOUNTS);
        MeterRegistry registry = new SimpleMeterRegistry();
        keep(new BrokerMeters(server.broker().view())).bindTo(registry);
        nats("a");

        connect("a", "a").publish("a", "x", 1);

        assertThat(registry.get("nats.broker.mqtt.connections").gauge().value()).isOne();
        assertThat(registry.get("nats.broker.mqtt.messages.received")
                        .tag("qos", "1")
                        .functionCounter()
                        .count())
                .isOne();
    }

    @Test
    @Tag("full")
    void shouldApplyTheLimitsOfAnAccount() {
        start("", ACCOUNTS);

        assertThat(connect("a", "one").subscribe("a", 1)).isOne();
        MqttTestClient second = connect("b", "one");
        assertThat(logIn("one", "p")).isEqualTo(QUOTA_EXCEEDED);
        assertThat(second.subscribe("a", 1)).isEqualTo(QUOTA_EXCEEDED);
        assertThat(second.subscribe("a", 0)).isZero();
    }

    @Test
    @Tag("full")
    void shouldNotApplyTheDefaultLimitOfConsumers() {
        server = keep(
                EmbeddedServer.start(conf("").replace("store_dir", "limits { default_max_consumers: 1 }, store_dir")));

        assertThat(connect("a", "a").subscribe("a", 1)).isOne();
        assertThat(connect("b", "a").subscribe("a", 1)).isOne();
    }

    @Test
    void shouldCloseClientsBeyondTheLimitOfTheServer() {
        start("", "max_connections: 1");
        MqttTestClient first = connect("a", "a");

        assertThat(open(V3).awaitClose()).isEmpty();
        assertThat(first.ping()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("full")
    void shouldDelayWhatExceedsARateLimit(int qos) {
        start("", ACCOUNTS);
        JetStreamWire reader = nats("a");
        int sid = reader.listen("a");
        reader.expectNothing(sid);
        MqttTestClient client = connect("a", "ten");

        IntStream.rangeClosed(1, 11)
                .forEach(id -> client.send(TestPublish.message("a", "m" + id).qos(qos), id));

        IntStream.rangeClosed(1, 10)
                .forEach(id -> assertThat(reader.next(sid).payload()).isEqualTo("m" + id));
        Await.until(
                "the pause",
                () -> server.broker().view().clients().open().stream()
                        .anyMatch(each -> each.throttle().isPaused()));
        reader.expectNothing(sid);
        server.advance(Duration.ofMillis(500));
        assertThat(reader.next(sid).payload()).isEqualTo("m11");
    }

    @Test
    void shouldNameTheSenderOfMessagesAndWills() {
        start("", ACCOUNTS);
        TraceClient reader = keep(new TraceClient(server, "a", "orders.>"));
        MqttTestClient client = open(V5);
        client.connect(TestConnect.clean("a").login("ten", "p").will(TestPublish.message("orders/will", "m3")));

        IntStream.rangeClosed(0, 2).forEach(qos -> client.publish("orders/new", "m" + qos, qos));
        client.close();

        IntStream.rangeClosed(0, 3)
                .forEach(number -> assertThat(reader.next())
                        .contains("\r\nNats-Request-Info: {\"acc\":\"A\",\"user\":\"ten\"")
                        .endsWith("m" + number));
    }

    @Test
    void shouldServeItsClientsInLameDuckModeAndThenCloseThem() {
        start("", "lame_duck_grace_period: 1s", "lame_duck_duration: 31s");
        MqttTestClient client = connect("a", "a");

        server.enterLameDuckMode();

        assertThatThrownBy(() -> open(V5)).isInstanceOf(UncheckedIOException.class);
        assertThat(client.publish("a", "x", 1)).isZero();
        Await.until("the end", () -> {
            server.advance(Duration.ofSeconds(1));
            return server.awaitStopped(Duration.ZERO);
        });
        expectDisconnect(client, SERVER_SHUTTING_DOWN);
    }

    @Test
    void shouldReportAPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start("port: " + taken.getLocalPort()))
                    .hasMessageContainingAll("Unable to listen for MQTT connections", "address already in use");
        }
    }
}
