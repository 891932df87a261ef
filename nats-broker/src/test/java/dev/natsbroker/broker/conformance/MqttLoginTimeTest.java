package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long a device may take for its CONNECT, and that the server's own time does not count. */
class MqttLoginTimeTest extends MqttPortFixture {

    private static final int FLEET = 40;

    @Test
    void shouldWaitAMinuteOnAPortWithoutLoginsAndLogTheTimeout() {
        startWithLog("");
        MqttTestClient slow = open(V3);
        MqttTestClient silent = open(V3);
        awaitConnections(2);

        server.advance(Duration.ofSeconds(59));
        assertThat(slow.connect(clean("slow")).code()).isZero();
        server.advance(Duration.ofSeconds(2));

        assertThat(silent.awaitClose()).isEmpty();
        assertThat(slow.ping()).isEmpty();
        assertThat(log)
                .filteredOn(line -> line.startsWith("INFO") && line.contains("no MQTT CONNECT"))
                .hasSize(1);
    }

    @Test
    void shouldReadAConnectThatHasWaitedForABusyEventLoop() {
        start("", "authorization { token: p }");
        MqttTestClient device = open(V3);
        awaitConnections(1);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        AtomicInteger busy = new AtomicInteger();
        List<LoopContext> loops = server.broker().view().loops();
        loops.forEach(loop -> loop.tryExecute(() -> {
            busy.incrementAndGet();
            sent.join();
        }));

        try {
            Await.until("busy loops", () -> busy.get() == loops.size());
            device.send(clean("id").login("u", "p").toPacket(V3));
            ((ManualClock) server.broker().view().clients().clock()).advance(Duration.ofSeconds(5));
        } finally {
            sent.complete(null);
        }

        assertThat(device.next().code()).isZero();
    }

    @Test
    void shouldAdmitAFleetWithHashedPasswordsHoweverLongThatTakes() {
        start(
                "",
                "authorization { user: u, password: '$2a$04$1yA6WgXEP2ujGy7vKP4iGuyqweZHrKz9EMTepqI5pYaY3F1XeQe8m' }");
        assertThat(logIn("u", "secret")).isZero();
        List<MqttTestClient> fleet = sendConnects("device");

        server.advance(Duration.ofSeconds(3));

        assertThat(fleet).allSatisfy(device -> assertThat(device.next().code()).isZero());
    }

    @Test
    @Tag("full")
    void shouldAskACalloutAboutFewDevicesAtATimeAndNotAboutThoseThatHaveLeft() throws IOException {
        start("", """
                accounts { AUTH { users: [{user: auth, password: auth}] }, APP { jetstream: enabled } }
                authorization { auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
                """.formatted(CalloutService.ISSUER.publicKey()));
        CompletableFuture<Void> ready = new CompletableFuture<>();
        CalloutService service = keep(new CalloutService(server, false, request -> {
            ready.join();
            return new CalloutService.Grant("'aud':'APP'", "");
        }));
        keep(() -> ready.complete(null));
        List<MqttTestClient> fleet = sendConnects("patient");
        sendConnects("impatient").forEach(MqttTestClient::close);
        awaitConnections(1 + FLEET);

        server.advance(Duration.ofSeconds(3));
        ready.complete(null);

        assertThat(fleet.stream().filter(device -> device.next().code() != 0))
                .hasSizeLessThanOrEqualTo(
                        Math.max(8, server.broker().view().loops().size()));
        assertThat(service.requests()).noneMatch(request -> request.toString().contains("impatient"));
    }

    /** Returns when the server has read them all. */
    private List<MqttTestClient> sendConnects(String idPrefix) {
        List<MqttTestClient> fleet = new ArrayList<>();
        for (int i = 0; i < FLEET; i++) {
            fleet.add(open(V3));
            fleet.get(i).send(clean(idPrefix + i).login("u", "secret").toPacket(V3));
        }
        Await.until(
                "the CONNECTs",
                () -> server.broker().view().clients().open().stream()
                                .filter(each -> String.valueOf(
                                                each.snapshot(false).mqttClient())
                                        .startsWith(idPrefix))
                                .count()
                        == FLEET);
        return fleet;
    }

    private void awaitConnections(int count) {
        Await.until(
                count + " connections", () -> server.broker().view().clients().openCount() == count);
        LoopTurns.await(server.broker());
    }
}
