package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.HEAP_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.AssetHeap;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A share of the test stands for whatever else fills the heap. */
class HeapRefusalsTest extends RefusalFixture {
    private HeapBudget budget() {
        return server.broker().view().accounts().heap();
    }

    private HeapBudget.Share leave(long bytes) {
        HeapBudget.Share rest = budget().newShare();
        rest.set(budget().max() - budget().total() - bytes);
        return rest;
    }

    @Test
    void shouldRefuseAndNameTheClientThatHoldsMost() {
        start("");
        RawClient leaky = client("\"name\":\"leaky\"");
        HeapBudget.Share rest = leave(200_000);

        for (int i = 0; i < 200; i++) {
            leaky.send("SUB a " + i + "\r\n");
        }

        assertThat(leaky.send("PING\r\n").readUntil("PONG")).contains("maximum subscriptions exceeded");
        client().send("SUB b 1\r\n").expectSilenceUntilPong();
        assertThat(assertCounted(refusals(), HEAP_LIMIT).party()).contains("leaky");
        assertThat(findingsOf(""))
                .extracting(Finding::kind)
                .containsExactlyInAnyOrder(FindingKind.SERVER_HEAP, FindingKind.REQUESTS_REFUSED);
        rest.set(0);
        leaky.send("SUB a again\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldRefuseSubjectsForTheirTokensAndOpenWhatIsStored() {
        start("");
        JetStreamWire wire = jetStream();
        String deep = "s" + ".a".repeat(20_000);
        long onlyForConnections = (budget().max() - budget().limit()) * 3 / 8;
        HeapBudget.Share rest = leave(onlyForConnections + (8 << 20));

        assertThat(wire.api("STREAM.CREATE.S", "{'name':'S','subjects':['" + deep + "']}"))
                .contains("10023");
        wire.stream("SMALL", "");

        rest.set(0);
        wire.stream("S", "'storage':'file','subjects':['s','" + deep + "']");
        wire.publish("s", "kept");
        server.close();
        start("");
        leave(1 << 20);
        assertThat(jetStream().stored("S", 1).payload()).isEqualTo("kept");
        assertThat(jetStream().api("STREAM.UPDATE.S", "{'name':'S','subjects':['s'],'allow_direct':true}"))
                .doesNotContain("\"error\"");
    }

    /** As after the start with a store of a larger heap, and on a follower. */
    @Test
    void shouldAdmitClientsButNoStreamBesideTokensThatExceedTheBudget() {
        start("");
        AssetHeap heap =
                server.broker().view().jetStream().engine().account("$G").heap();
        long idle = budget().total();
        StreamConfig deep = StreamConfig.builder()
                .name("S")
                .subjects(List.of("s" + ".a".repeat(500_000)))
                .build();
        int count = (int) (budget().max() / 100_000_000) + 1;

        IntStream.range(0, count).forEach(i -> heap.countStream("S" + i, deep, true));

        assertThat(jetStream().api("STREAM.CREATE.T", "{'name':'T'}")).contains("10023");
        IntStream.range(0, count).forEach(i -> heap.countStream("S" + i, null, true));
        assertThat(budget().total()).isLessThan(idle + 100_000);
        jetStream().stream("T", "");
    }

    @Test
    void shouldRefuseAStreamForTheCopiesThatImportsMakeOfItsSubjects() {
        String imports = IntStream.range(0, 100)
                .mapToObj(i -> "{stream: {account: B, subject: 'b%d.>'}, to: 'in.>'}".formatted(i))
                .collect(Collectors.joining(","));
        start("", """
                no_auth_user: a
                accounts {
                  A { jetstream: enabled, users: [{user: a, password: p}], imports: [%s] }
                  B { exports: [{stream: '>'}] }
                }""".formatted(imports));
        JetStreamWire wire = jetStream();
        String deep = ".a".repeat(1_000) + ".*";
        leave((budget().max() - budget().limit()) * 3 / 8 + (16 << 20));

        wire.stream("OWN", "'subjects':['own" + deep + "']");
        assertThat(wire.api("STREAM.CREATE.S", "{'name':'S','subjects':['in" + deep + "']}"))
                .contains("10023");
    }

    @Test
    void shouldRefuseFiltersThatThereIsNoHeapToCompare() {
        start("", "max_payload: 64MB, max_pending: 64MB");
        JetStreamWire wire = jetStream();
        wire.stream("S", "");
        String deep = "S" + ".a".repeat((int) (budget().limit() / 16 / 100));
        leave(budget().max() - budget().limit() + budget().limit() / 16);

        String config = "{'durable_name':'C','filter_subjects':['S.b','" + deep + "']}";

        assertThat(wire.api("CONSUMER.CREATE.S.C", "{'stream_name':'S','config':" + config + "}"))
                .contains("10023", "use fewer tokens");
    }

    @Test
    void shouldCountAnOpenBatchAgainstTheOtherUses() {
        start("");
        JetStreamWire wire = jetStream();
        createStream(wire, "'allow_atomic':true");
        HeapAllowance other = new HeapAllowance(HeapPlan.RESTORES, () -> 0);
        other.countIn(budget());
        long before = other.room();

        wire.publish("S.a", "x".repeat(900_000), "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1");
        wire.state("S");

        assertThat(before - other.room()).isGreaterThan(800_000);
    }

    @Test
    void shouldCountTheUnfinishedLoginsOfAnAddressTogether() {
        start("", "max_connect_line: 65536", "authorization { token: secret, timeout: 20 }");
        RawClient bystander = client("\"auth_token\":\"secret\"");
        leave(1 << 20);
        List<RawClient> strangers = new ArrayList<>();

        for (long before = budget().total(); refusals().total(HEAP_LIMIT) == 0; before = budget().total()) {
            long counted = before + 30_000;
            strangers.add(RawClient.open(server.broker().port()).send("CONNECT " + " {".repeat(10_000)));
            Await.until(
                    "it is counted",
                    () -> budget().total() > counted || refusals().total(HEAP_LIMIT) > 0);
        }

        assertThat(strangers).hasSizeBetween(2, 8);
        assertThat(strangers.getLast().readUntilClosed()).contains("maximum connections exceeded");
        bystander.send("SUB a 1\r\n").expectSilenceUntilPong();
        strangers.forEach(RawClient::close);
        Await.until("it is given back", () -> budget().max() - budget().total() > (1 << 20) - 2000);
    }

    @Test
    void shouldRefuseAConnectionWithoutAnyReserve() {
        start("");
        leave(0);

        assertThat(keep(RawClient.open(server.broker().port())).readUntilClosed())
                .contains("maximum connections exceeded");
    }

    @Test
    void shouldCloseADeviceThatNeverReleasesItsPacketIds() {
        start("", "mqtt { listen: \"127.0.0.1:-1\" }");
        try (MqttTestClient device =
                MqttTestClient.connected(server.broker().mqttPort(), MqttTestClient.V3, TestConnect.clean("leaky"))) {
            device.publish("a", "", 2);
            leave(40_000);

            TestBytes packets = new TestBytes();
            for (int id = 1; id <= 200; id++) {
                packets.raw(TestPublish.message("a", "").qos(2).toPacket(MqttTestClient.V3, id));
            }
            device.send(packets.toArray());

            assertThat(assertCounted(refusals(), HEAP_LIMIT).text()).startsWith("connection closed");
        }
    }

    @Test
    void shouldGetBackWhatClientsHaveLeft() {
        start("", """
        accounts {
          A { users: [{user: a, password: p}], imports: [{service: {account: B, subject: s}}, {stream: {account: B, subject: t}}] }
          B { users: [{user: b, password: p, permissions: {allow_responses: true}}], exports: [{service: s, response_type: stream}, {stream: t}] }
        }""");
        long idle = budget().total();
        RawClient service =
                client("\"user\":\"b\",\"pass\":\"p\"").send("SUB s 1\r\n").expectSilenceUntilPong();
        RawClient client = client("\"user\":\"a\",\"pass\":\"p\"")
                .send("SUB t 1\r\nPUB s r 0\r\n\r\n")
                .expectSilenceUntilPong();

        client.send("PUB a 100000\r\n" + "x".repeat(50_000)).close();
        service.close();

        Await.until("an unused budget", () -> {
            server.advance(Duration.ofMinutes(1));
            return budget().total() == idle;
        });
    }

    @Test
    void shouldGetBackWhatAStreamHasHeld() {
        start("");
        RawClient client = client("\"headers\":true").send("SUB in 1\r\n").expectSilenceUntilPong();
        long before = budget().total();
        String stream = "{\"name\":\"S\",\"allow_msg_ttl\":true}";
        client.send("PUB $JS.API.STREAM.CREATE.S in " + stream.length() + "\r\n" + stream + "\r\n")
                .readLine();
        client.readLine();
        String consumer = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}}";
        client.send("PUB $JS.API.CONSUMER.CREATE.S.c in " + consumer.length() + "\r\n" + consumer + "\r\n")
                .readLine();
        client.send("HPUB S 26 26\r\nNATS/1.0\r\nNats-TTL: 1h\r\n\r\n\r\n".repeat(300) + "PUB S 3\r\nend\r\n");
        client.send("PUB $JS.API.CONSUMER.MSG.NEXT.S.c in 3\r\n999\r\n".repeat(20))
                .readUntil("end");

        client.send("PUB $JS.API.STREAM.DELETE.S in 0\r\n\r\n");

        Await.until(() -> "a total of " + before + ", not " + budget().total(), () -> budget().total() == before);
    }

    @Test
    void shouldGetBackWhatAConsumerHasNeededToCatchUp() {
        start("");
        RawClient client = client().send("SUB in 1\r\n");
        client.send("PUB $JS.API.STREAM.CREATE.S in 12\r\n{\"name\":\"S\"}\r\n").readLine();
        client.readLine();
        String consumer = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"all\"}}";
        client.send("PUB $JS.API.CONSUMER.CREATE.S.c in " + consumer.length() + "\r\n" + consumer + "\r\n")
                .readLine();
        client.readLine();
        long bound = budget().total() + 100_000;
        client.send("PUB S 0\r\n\r\n".repeat(599) + "PUB S 5\r\nfinal\r\n");
        client.send("PUB $JS.API.CONSUMER.MSG.NEXT.S.c in 3\r\n600\r\n").readUntil("final");
        Await.until("a counted table", () -> budget().total() > bound);

        client.send("PUB $JS.ACK.S.c.1.600.600.1.0 0\r\n\r\n");

        Await.until("a released table", () -> {
            server.advance(Duration.ofSeconds(5));
            return budget().total() < bound;
        });
    }
}
