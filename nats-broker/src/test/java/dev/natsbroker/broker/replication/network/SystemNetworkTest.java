package dev.natsbroker.broker.replication.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.replication.Parts;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SystemNetworkTest implements ServerLog {
    private static final String CONF = """
            listen: "127.0.0.1:-1"
            max_payload: 4096
            max_pending: 65536
            accounts { SYS { users: [{user: S, password: S}] } }
            system_account: SYS
            """;
    private static final String CLUSTER = "cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }";
    private static final String GATEWAY = "gateway { name: %s, listen: '127.0.0.1:-1', gateways: [%s] }";

    private record Received(String from, byte[] message) {}

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Refusals refusals = new Refusals(this, BrokerClock.system());
    private final NatsBroker first = start(CLUSTER.formatted(""));
    private final NatsBroker second = start(CLUSTER.formatted("\"" + first.clusterUri() + "\""));
    private final SystemNetwork a = join(first, "a", null);
    private final SystemNetwork b = join(second, "b.with blank", null);

    private static NatsBroker start(String others) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(CONF + others, BrokerOptions.defaults())
                .options();
        return NatsBroker.start(
                options.toBuilder().engine(engine -> engine.eventLoops(2)).build());
    }

    private SystemNetwork join(NatsBroker server, String name, String domain) {
        return new SystemNetwork(
                name,
                domain,
                server.view().accounts().systemAccount(),
                server.view().loops(),
                new Random(1),
                refusals);
    }

    private static List<Received> listen(SystemNetwork network, String topic) {
        List<Received> received = new CopyOnWriteArrayList<>();
        network.listen(topic, (from, message) -> received.add(new Received(from, message)));
        return received;
    }

    private static void repeatUntilReceived(List<?> received, Runnable sending) {
        Await.until("a message", () -> {
            sending.run();
            return !received.isEmpty();
        });
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        second.stop();
        first.stop();
    }

    @Test
    @Tag("full")
    void shouldCarryMessagesInTheirOrderBeyondTheLimitsOfTheRoute() {
        repeatUntilReceived(listen(a, "ready"), () -> b.send("a", "ready", new byte[0]));
        List<Received> received = listen(a, "data");
        List<byte[]> sent =
                Stream.of(0, 1, 30 << 10, 2 << 20, 5).map(byte[]::new).toList();
        sent.forEach(new Random(1)::nextBytes);

        sent.forEach(message -> b.send("a", "data", message));

        Await.until("all messages", () -> received.size() == sent.size());
        for (int i = 0; i < sent.size(); i++) {
            assertThat(Arrays.mismatch(received.get(i).message(), sent.get(i))).isEqualTo(-1);
            assertThat(received.get(i).from()).isEqualTo("b.with blank");
        }
    }

    @Test
    void shouldCarryThePartsOfAMessageAsOne() {
        repeatUntilReceived(listen(a, "ready"), () -> b.send("a", "ready", new byte[0]));
        List<Received> received = listen(a, "data");
        byte[] source = new byte[200_000];
        new Random(1).nextBytes(source);
        List<ByteBuffer> parts = List.of(
                ByteBuffer.wrap(source, 7, 3),
                ByteBuffer.allocate(0),
                ByteBuffer.wrap(source).slice(50, 100_000).position(11),
                ByteBuffer.wrap(source, 0, 40_000));
        byte[] whole = Parts.join(parts);

        b.send("a", "data", parts);

        Await.until("the message", () -> !received.isEmpty());
        assertThat(Arrays.mismatch(received.get(0).message(), whole)).isEqualTo(-1);
        assertThat(Parts.join(parts)).as("the parts, unchanged").hasSameSizeAs(whole);
    }

    @Test
    void shouldBroadcastToATwinButNeitherToItselfNorToAnotherDomain() {
        List<Received> own = listen(a, "news");
        List<Received> foreign = listen(join(second, "c", "other"), "news");

        repeatUntilReceived(listen(join(second, "a", null), "news"), () -> a.broadcast("news", new byte[1]));

        assertThat(own).isEmpty();
        assertThat(foreign).isEmpty();
    }

    @Test
    void shouldReachAnotherCluster() {
        try (NatsBroker east = start(GATEWAY.formatted("E", ""));
                NatsBroker west = start(GATEWAY.formatted("W", "{ name: E, url: '" + east.gatewayUri() + "' }"));
                SystemNetwork sender = join(west, "w", null)) {
            List<Received> received = listen(join(east, "e", null), "data");

            repeatUntilReceived(received, () -> sender.send("e", "data", new byte[100_000]));

            assertThat(received.get(0).message()).hasSize(100_000);
        }
    }

    @Test
    void shouldOutliveAReceiverThatFailsAndCountTheMessage() {
        b.listen("bad", (from, message) -> {
            throw new IllegalArgumentException("it is nonsense");
        });
        repeatUntilReceived(lines, () -> a.broadcast("bad", new byte[1]));

        a.broadcast("bad", new byte[1]);
        repeatUntilReceived(listen(b, "good"), () -> a.broadcast("good", new byte[1]));

        assertThat(Counted.assertCounted(refusals, RefusalCause.REPLICATION_DROPPED)
                        .text())
                .contains("'bad': it is nonsense");
    }

    @Test
    void shouldRejectItsSubjectsToClientsOfTheSystemAccount() {
        try (RawClient client = RawClient.connect(first.port(), "\"user\":\"S\",\"pass\":\"S\"")) {
            client.send("PUB $NRG.JVM.x 0\r\n\r\n")
                    .expect("-ERR 'Permissions Violation for Publish to \"$NRG.JVM.x\"'\r\n");
            client.send("PUB x $NRG.JVM.x 0\r\n\r\n")
                    .expect("-ERR 'Permissions Violation for Publish with Reply of \"$NRG.JVM.x\"'\r\n");
        }
    }

    @Override
    public void write(Level level, String text) {
        lines.add(text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return true;
    }
}
