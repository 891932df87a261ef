package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Subscription;
import tools.jackson.databind.JsonNode;

/**
 * A producer, which a stream remembers since 0.5.0. Its numbers 1 to 3 have the sequences 1, 3 and 4. Sequence 2 holds the acknowledgement with its key,
 * which only fits while the stream has its secret.
 */
record RecordedProducers(StoreContents client) {
    private static final String INBOX = "_PRODUCER.";

    void create(int replicas) throws Exception {
        client.createStream("STAMPED", replicas, "\"subjects\":[\"stamped\"]");
    }

    void write(int half) throws Exception {
        if (half == 0) {
            JsonNode ack = send(new TestProducer(INBOX, 1).open());
            client.connection().jetStream().publish("stamped", ack.toString().getBytes(UTF_8));
        }
        assertThatItIsStored(half + 2, 0);
    }

    void assertThatWorkContinues() throws Exception {
        assertThatItIsStored(2, TestProducer.REPEAT);
        assertThatItIsStored(3, TestProducer.REPEAT);
        assertThat(send(producer().reply(5, 3, 0)).at("/error/err_code").asInt())
                .as("the error for a gap")
                .isEqualTo(11001);
        assertThatItIsStored(4, 0);
    }

    /** The floor stays at 2, so that the stream has to keep all outcomes. */
    private void assertThatItIsStored(int number, int flags) throws Exception {
        JsonNode ack = send(producer().reply(number, number - 2L, flags));
        assertThat(ack.path("ordered").asBoolean(false)).as("%s", ack).isTrue();
        assertThat(ack.path("seq").asInt()).as("%s", ack).isEqualTo(number + 1);
    }

    private TestProducer producer() throws Exception {
        JsonNode stored = client.api("STREAM.MSG.GET.STAMPED", "{\"seq\":2}");
        return new TestProducer(INBOX, 1)
                .opened(new String(stored.at("/message/data").binaryValue(), UTF_8));
    }

    private JsonNode send(String stamp) throws InterruptedException {
        Subscription acks = client.connection().subscribe(stamp);
        client.connection().publish("stamped", stamp, new byte[1]);
        return GoJson.tree(acks.nextMessage(Await.LIMIT).getData());
    }
}
