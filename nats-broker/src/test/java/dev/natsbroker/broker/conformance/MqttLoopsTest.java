package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device gets the same treatment with any number of event loops. */
@SuppressWarnings("try") // a loop is held for the length of a block
class MqttLoopsTest extends MqttPortFixture {
    /** For which an MQTT 5 client gets a property, so that its own loop has to write the message. */
    private static final String HEADER = "NATS/1.0\r\nunit: C\r\n\r\n";

    private void start(int loops, String... more) {
        server = keep(EmbeddedServer.start(EmbeddedServer.options(conf("", more), loops), log));
    }

    private MqttTestClient device(TestConnect connect) {
        return keep(MqttTestClient.connected(server.broker().mqttPort(), V5, connect));
    }

    private MqttTestClient reader(String id) {
        MqttTestClient device = device(clean(id));
        assertThat(device.subscribe("a/+", 0)).isZero();
        return device;
    }

    private RawClient publisher() {
        return keep(RawClient.connect(server.port(), "\"headers\":true")).expectSilenceUntilPong();
    }

    private static String withHeader(String subject, String payload) {
        return "HPUB %s %d %d\r\n%s%s\r\n"
                .formatted(subject, HEADER.length(), HEADER.length() + payload.length(), HEADER, payload);
    }

    private LoopContext loopOfNewest() {
        return server.broker().view().clients().open().stream()
                .max(Comparator.comparingLong(ClientConnection::id))
                .orElseThrow()
                .loop();
    }

    private void subscribe(String subject, MessageSink sink) {
        server.broker()
                .view()
                .accounts()
                .defaultAccount()
                .interest()
                .add(new Subscription(sink, subject.getBytes(US_ASCII), null, new byte[] {'1'}));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void shouldKeepThePublishersOrderOfMessagesWithAndWithoutProperties(int loops) {
        start(loops);
        List<MqttTestClient> readers = List.of(reader("one"), reader("two"));
        RawClient publisher = publisher();

        for (int round = 0; round < 20; round++) {
            publisher.send("PUB a.b 1\r\n1\r\n" + withHeader("a.b", "2") + "PUB a.b 1\r\n3\r\n");

            for (MqttTestClient reader : readers) {
                assertThat(List.of(reader.receive(), reader.receive(), reader.receive()))
                        .extracting(TestPacket::text)
                        .containsExactly("1", "2", "3");
            }
        }
    }

    @Test
    void shouldDeliverACauseBeforeItsEffect() {
        // given a publisher whose loop is interrupted in its flush, after it has served the other loops
        start(3);
        MqttTestClient reader = reader("reader");
        RawClient service = publisher().send("SUB a.cause 1\r\n").expectSilenceUntilPong();
        CompletableFuture<Boolean> mayFlush = new CompletableFuture<>();
        keep(() -> mayFlush.complete(true));
        subscribe("pause", (message, subscription, batch) -> {
            batch.touch(flushed -> mayFlush.join());
            return true;
        });
        publisher().send("PUB pause 0\r\n\r\n" + withHeader("a.cause", "cause"));

        // when
        service.readUntil("cause");
        service.send(withHeader("a.effect", "effect") + "PING\r\n").readUntil("PONG");
        mayFlush.complete(true);

        // then
        assertThat(List.of(reader.receive().text(), reader.receive().text())).containsExactly("cause", "effect");
    }

    @Test
    void shouldServeTheDevicesOfOtherLoopsWhileOneIsBusy() {
        start(3);
        MqttTestClient late = reader("late");
        LoopContext busy = loopOfNewest();
        MqttTestClient prompt = reader("prompt");
        RawClient publisher = publisher();

        try (HeldLoop held = new HeldLoop(busy)) {
            publisher.send(withHeader("a.b", "x"));
            assertThat(prompt.receive().text()).isEqualTo("x");
        }

        assertThat(late.receive().text()).isEqualTo("x");
    }

    @Test
    void shouldCarryShortAndLongTopicsInTurn() {
        start(2, "max_control_line: 60000");
        MqttTestClient reader = reader("reader");
        MqttTestClient writer = device(clean("writer"));

        for (String topic : List.of("a/b", "a/" + ".".repeat(10_000), "a/c")) {
            writer.publish(TestPublish.message(topic, "x"));
            assertThat(reader.receive().topic()).isEqualTo(topic);
        }
    }

    @Test
    @Tag("full")
    void shouldAskACalloutAboutEightDevicesAtATime() throws IOException {
        start(32, """
                accounts { AUTH { users: [{user: auth, password: auth}] }, APP { jetstream: enabled } }
                authorization { auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
                """.formatted(CalloutService.ISSUER.publicKey()));
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        keep(new CalloutService(server, false, request -> {
            ready.join();
            return new CalloutService.Grant("'aud':'APP'", "");
        }));
        keep(() -> ready.complete(true));
        List<MqttTestClient> fleet =
                IntStream.range(0, 40).mapToObj(i -> open(V5)).toList();
        fleet.forEach(device -> device.send(clean("").login("u", "p").toPacket(V5)));
        Await.until(
                "the CONNECTs",
                () -> server.broker().view().clients().open().stream()
                                .filter(each -> each.snapshot(false).mqttClient() != null)
                                .count()
                        == fleet.size());

        server.advance(Duration.ofSeconds(3));
        LoopTurns.await(server.broker());
        ready.complete(true);

        assertThat(fleet.stream().filter(device -> device.next().code() != 0).count())
                .as("logins that were in progress, and have timed out")
                .isLessThanOrEqualTo(8);
    }

    @Test
    @Tag("full")
    void shouldKeepFewRequestsToJetStreamOpenAndServeAllDevices() {
        // given
        start(8);
        List<MqttTestClient> fleet =
                IntStream.range(0, 200).mapToObj(i -> device(clean("d" + i))).toList();
        fleet.forEach(device -> assertThat(device.subscribe("a", 1)).isOne());
        AtomicInteger requests = new AtomicInteger();
        subscribe("$JS.API.CONSUMER.DELETE.>", (message, subscription, batch) -> requests.incrementAndGet() > 0);
        CompletableFuture<Boolean> mayAnswer = new CompletableFuture<>();
        keep(() -> mayAnswer.complete(true));
        List<Lane> lanes = Objects.requireNonNull(server.broker().view().jetStream())
                .engine()
                .lanes();
        Lane control = lanes.get(lanes.size() - 1);
        control.execute(mayAnswer::join);

        // when
        fleet.forEach(MqttTestClient::disconnect);
        Await.until("a full window", () -> requests.get() >= 128);
        IntStream.range(0, 20).forEach(turn -> LoopTurns.await(server.broker()));

        // then
        assertThat(requests).hasValue(128);
        mayAnswer.complete(true);
        Await.until("the requests of all devices", () -> requests.get() == fleet.size());
    }
}
