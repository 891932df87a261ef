package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.HeldThread;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins while the threads that check them are busy. */
class WaitingLoginsTest extends MqttPortFixture {
    private static final String HASH = "'$2a$04$1yA6WgXEP2ujGy7vKP4iGuyqweZHrKz9EMTepqI5pYaY3F1XeQe8m'";
    private static final String LOGIN = "\"user\":\"u\",\"pass\":\"secret\"";
    private static final String PONG = "PONG\r\n";
    private static final NKey KEY = Tokens.key(NKey.Type.USER);

    private final HeldThread hashing = new HeldThread("nats-passwords");

    private String withHash(String hash) {
        return conf(
                "",
                "authorization { timeout: 2, users: [{user: u, password: %s}, {nkey: %s}] }"
                        .formatted(hash, KEY.publicKey()));
    }

    private void startHeld(String conf) {
        server = keep(EmbeddedServer.start(conf, hashing));
    }

    private RawClient knock(String fields) {
        return keep(server.open()).sendConnect(fields).send("PING\r\n");
    }

    private RawClient waitingClient() {
        startHeld(withHash(HASH));
        RawClient client = knock(LOGIN);
        hashing.awaitTask();
        return client;
    }

    private void pass(int seconds) {
        server.advance(Duration.ofSeconds(seconds));
        LoopTurns.await(server.broker()); // a timeout takes effect in the turn after its timer

        LoopTurns.await(server.broker());
    }

    private long undecided() {
        return server.broker().view().refusals().total(RefusalCause.LOGIN_UNDECIDED);
    }

    @Test
    void shouldAdmitAClientThatHasWaitedBeyondTheTimeout() {
        RawClient client = waitingClient();

        pass(10);
        hashing.allow(1);

        client.expect(PONG);
        assertThat(undecided()).isZero();
    }

    @Test
    void shouldEndTheWaitAndCountIt() {
        RawClient client = waitingClient();

        pass(3);
        pass(31);

        assertThat(client.readUntilClosed()).isEqualTo("-ERR 'Authentication Timeout'\r\n");
        Await.until("an undecided login", () -> undecided() == 1);
    }

    @Test
    void shouldServeAClientThatHasClosedItsOutput() {
        RawClient client = waitingClient();

        client.shutdownOutput();
        pass(1);
        hashing.allow(1);

        client.expect(PONG);
    }

    @Test
    void shouldNotWaitLongerForAClientThatHasGone() {
        startHeld(withHash(HASH));
        server.open().sendConnect(LOGIN).close();
        hashing.awaitTask();

        pass(3);
        pass(3);

        Await.until("an undecided login", () -> undecided() == 1);
    }

    @Test
    void shouldReadAConnectThatHasWaitedForABusyEventLoop() {
        startHeld(withHash("secret"));
        RawClient client = keep(server.open());
        CompletableFuture<Void> sent = new CompletableFuture<>();
        keep(() -> sent.complete(null));
        AtomicInteger busy = new AtomicInteger();
        List<LoopContext> loops = server.broker().view().loops();
        loops.forEach(loop -> loop.tryExecute(() -> {
            busy.incrementAndGet();
            sent.join();
        }));
        Await.until("busy loops", () -> busy.get() == loops.size());

        client.sendConnect(LOGIN);
        ((ManualClock) server.broker().view().clients().clock()).advance(Duration.ofSeconds(5));
        sent.complete(null);

        client.expectSilenceUntilPong();
    }

    @Test
    void shouldCheckASignatureMeanwhile() {
        waitingClient();
        RawClient client = keep(RawClient.dial(server.port()));
        byte[] nonce = client.readInfo().path("nonce").stringValue().getBytes(StandardCharsets.US_ASCII);

        client.sendConnect("\"nkey\":\"%s\",\"sig\":\"%s\"".formatted(KEY.publicKey(), Tokens.base64(KEY.sign(nonce))));

        client.expectSilenceUntilPong();
    }

    @Test
    void shouldKnowAPasswordAtOtherPortsUntilAReloadChangesIt() {
        RawClient client = waitingClient();
        hashing.allow(1);
        client.expect(PONG);

        server.reload(withHash(HASH) + "\nping_max: 5");
        knock(LOGIN).expect(PONG);
        assertThat(logIn("u", "secret")).isZero();

        server.reload(withHash(HASH.replace("Qe8m", "Qf8m")));
        hashing.allow(10);
        knock(LOGIN).expect("-ERR 'Authorization Violation'\r\n");
    }

    @Test
    void shouldRejectAPasswordThatHasChangedWhileItWaited() {
        RawClient client = waitingClient();

        server.reload(withHash("other"));
        hashing.allow(1);

        client.expect("-ERR 'Authorization Violation'\r\n");
    }

    @Test
    void shouldCountADeviceThatGivesUp() {
        startHeld(withHash(HASH));
        MqttTestClient device = open(MqttTestClient.V3);
        device.send(TestConnect.clean("id").login("u", "secret").toPacket(MqttTestClient.V3));
        hashing.awaitTask();

        device.close();

        Await.until("an undecided login", () -> undecided() == 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "gateway", "leafnodes"})
    void shouldNotHashForAServerThatHasTimedOut(String block) {
        startHeld(
                "authorization { user: u, password: %s }\n%s { %s listen: '127.0.0.1:-1', authorization { user: s, password: %s, timeout: 2 } }"
                        .formatted(HASH, block, block.equals("leafnodes") ? "" : "name: A,", HASH));
        int port = switch (block) {
            case "cluster" -> server.clusterPort();
            case "gateway" -> server.gatewayPort();
            default -> server.leafNodePort();
        };
        RawClient peer = keep(RawClient.open(port)).send("CONNECT {\"user\":\"s\",\"pass\":\"wrong\"}\r\n");
        hashing.awaitTask();

        pass(10);
        assertThat(peer.readUntilClosed()).contains("Authentication Timeout");
        RawClient client = knock(LOGIN + ",\"name\":\"n\"");
        awaitConnects(1);
        hashing.allow(1);

        client.expect(PONG);
        Await.until("an undecided login", () -> undecided() == 1);
    }

    @Test
    void shouldCheckTheJwtsOfAccountsInTurns() {
        NKey crowded = Tokens.key(NKey.Type.ACCOUNT);
        NKey quiet = Tokens.key(NKey.Type.ACCOUNT);
        HeldThread signatures = new HeldThread("nats-auth");
        server = keep(EmbeddedServer.start(OperatedServer.conf("resolver: MEMORY", crowded, quiet), signatures));
        for (int i = 0; i < 5; i++) {
            knock(bearerOf(crowded));
        }
        awaitConnects(5);
        RawClient client = knock(bearerOf(quiet));
        awaitConnects(6);

        signatures.allow(2);

        client.expect(PONG);
    }

    private static String bearerOf(NKey account) {
        return "\"name\":\"n\",\"jwt\":\"" + Tokens.user(account, KEY, "", "'bearer_token':true") + '"';
    }

    private void awaitConnects(int count) {
        Await.until(
                count + " CONNECTs",
                () -> server.broker().view().clients().open().stream()
                                .filter(each -> "n".equals(each.snapshot(false).name()))
                                .count()
                        == count);
        LoopTurns.await(server.broker());
    }
}
