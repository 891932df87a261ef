package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class JnatsOrderByKeyTest {
    private final JetStreamServer server = JetStreamServer.start();
    private final ExtensionClient client = new ExtensionClient(server.connect());

    @AfterEach
    void close() throws InterruptedException {
        client.connection().close();
        server.close();
    }

    private static String limit(int max) {
        return asMetadata("[{'filter_subject':'s.*.*','wildcards':[1],'max_ack_pending':" + max + "}]");
    }

    private static String asMetadata(String json) {
        return ",'metadata':{'broker.max_ack_pending_per_subject':'" + json.replace("'", "\\'") + "'}";
    }

    private void create(String more) {
        client.stream("CREATE", "S", "");
        client.consumer("S", "c", limit(1) + more);
        client.publish("s.a.1", "s.a.2", "s.a.3", "s.b.1", "s.a.4");
    }

    private List<Message> expect(String... subjects) throws InterruptedException {
        List<Message> messages = client.fetch("S", "c");
        assertThat(messages).map(Message::getSubject).containsExactly(subjects);
        return messages;
    }

    @Test
    void shouldFreeAKeyByAckTermAndTheLastDeliveryButNotByNak() throws InterruptedException {
        create(",'max_deliver':2");

        client.answer(expect("s.a.1", "s.b.1").get(0), "-NAK");
        assertThat(List.of("num_deferred", "num_pending", "num_ack_pending"))
                .map(name -> client.info("c").path(name).asInt())
                .containsExactly(3, 3, 2);
        client.answer(expect("s.a.1").get(0), "-NAK");
        client.answer(expect("s.a.2").get(0), "+TERM");
        expect("s.a.3").forEach(message -> client.answer(message, "+ACK"));
        expect("s.a.4");
        expect();
    }

    @Test
    void shouldStallWithAnAdvisoryWhenTooManyAreDeferred() throws InterruptedException {
        Subscription advisories =
                client.connection().subscribe("$JS.EVENT.ADVISORY.CONSUMER.DEFERRED_LIMIT_REACHED.S.c");
        Subscription pushed = client.connection().subscribe("pushed");
        create(",'max_ack_pending':3,'deliver_subject':'pushed'");

        client.publish("s.a.5", "s.c.1");

        assertThat(advisories.nextMessage(Await.LIMIT).getData()).asString().contains("\"num_deferred\":3");
        assertThat(client.info("c").path("num_ack_pending").asInt()).isEqualTo(2);
        pushed.nextMessage(Await.LIMIT).ack();
        for (String subject : List.of("s.b.1", "s.a.2", "s.c.1")) {
            assertThat(pushed.nextMessage(Await.LIMIT).getSubject()).isEqualTo(subject);
        }
    }

    @Test
    void shouldFollowUpdatesRemovalsAndResets() throws InterruptedException {
        create("");
        expect("s.a.1", "s.b.1");

        client.ask("$JS.API.STREAM.MSG.DELETE.S", "{'seq':2}");
        client.consumer("S", "c", limit(2));
        expect("s.a.3");
        client.ask("$JS.API.CONSUMER.RESET.S.c", "");
        expect("s.a.1", "s.a.3", "s.b.1");
        client.ask("$JS.API.STREAM.PURGE.S", "{'filter':'s.a.1'}");
        client.publish("s.a.5");
        expect("s.a.4");
        client.consumer("S", "c", "");
        expect("s.a.5");
    }

    @Test
    void shouldRejectInvalidLimits() {
        client.stream("CREATE", "S", "");

        assertThat(List.of(
                        "",
                        "1",
                        "[",
                        "[1]",
                        "[null]",
                        "[{}]",
                        "[{'max_ack_pending':1,'other':1}]",
                        "[{'max_ack_pending':1,'wildcards':[1]}]",
                        "[{'max_ack_pending':1},{'max_ack_pending':1}]"))
                .allSatisfy(json -> assertThat(codeOf(asMetadata(json))).isEqualTo(10230));
        assertThat(codeOf(limit(1) + ",'max_ack_pending':-1")).isEqualTo(10230);
        assertThat(codeOf(limit(1) + ",'ack_policy':'all'")).isEqualTo(10229);
    }

    private int codeOf(String config) {
        return client.consumer("S", "c", config).at("/error/err_code").asInt(0);
    }
}
