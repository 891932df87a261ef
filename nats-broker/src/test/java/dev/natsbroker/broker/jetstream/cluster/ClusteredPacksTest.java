package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire;
import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Packs and bulk acknowledgements work at every server, not only at the stream's leader. */
@Tag("full")
class ClusteredPacksTest {
    private static final int BATCH = 5;

    @Test
    void shouldDeliverPacksThroughEveryServer(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient admin = cluster.connect("S1");
            admin.create("s", 3, "");
            admin.ok(
                    "CONSUMER.CREATE.s.c",
                    "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':600000000000}}");

            int first = 1;
            for (String server : cluster.names()) {
                // The PubAcks follow the consumer's interest on the route.
                cluster.connect(server).publish("s", first, first + BATCH - 1);
                try (JetStreamWire client =
                        new JetStreamWire(cluster.server(server).port(), "app", "app")) {
                    consume(client, first, first + BATCH - 1);
                }
                first += BATCH;
            }

            assertThat(admin.ok("CONSUMER.INFO.s.c", "")
                            .at("/ack_floor/stream_seq")
                            .asInt())
                    .isEqualTo(3 * BATCH);
        }
    }

    private static void consume(JetStreamWire client, int first, int last) {
        int sid = client.request("$JS.API.CONSUMER.MSG.NEXT.s.c", "{'batch':" + BATCH + ",'pack_bytes':4096}");
        List<Message> messages =
                IntStream.range(0, BATCH).mapToObj(each -> client.next(sid)).toList();
        assertThat(messages).extracting(Message::payload).isEqualTo(ClusterClient.texts(first, last));
        assertThat(client.packs()).containsExactly(BATCH);

        Message confirmation =
                client.next(client.request(messages.get(BATCH - 1).reply(), "+ACKS " + first + "-" + last));
        assertThat(confirmation.status()).isEmpty();
    }
}
