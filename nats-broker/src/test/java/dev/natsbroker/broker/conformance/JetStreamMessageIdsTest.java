package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who publishes again because the answer was lost, publishes once, whatever has become of the message and of the server. */
@Tag("full")
class JetStreamMessageIdsTest {
    private static final List<String> STREAMS =
            List.of("ACKED", "PURGED", "LIMITED", "EXPIRED", "DELETED", "UNWANTED", "STORED");

    @TempDir
    Path directory;

    private TestServer start() {
        return TestServer.start("jetstream { store_dir: '" + directory + "' }");
    }

    private static String publish(JetStreamWire js, String stream) {
        return js.publish(stream + ".a", "x", "Nats-Msg-Id: one");
    }

    private static void fill(TestServer server, JetStreamWire js) {
        js.stream("ACKED", "'storage':'file','retention':'workqueue'");
        js.consumer("ACKED", "C", "");
        js.stream("PURGED", "'storage':'file'");
        js.stream("LIMITED", "'storage':'file','max_msgs':1");
        js.stream("EXPIRED", "'storage':'file','allow_msg_ttl':true");
        js.stream("DELETED", "'storage':'file'");
        js.stream("UNWANTED", "'storage':'file','retention':'interest'");
        js.stream("STORED", "'storage':'file'");
        for (String stream : STREAMS) {
            String ttl = stream.equals("EXPIRED") ? "Nats-TTL: 1s" : "Other: x";
            assertThat(js.publish(stream + ".a", "x", "Nats-Msg-Id: one", ttl)).contains("\"seq\":1");
        }
        js.ack(js.fetch("ACKED", "C"), "+ACK");
        js.api("STREAM.PURGE.PURGED", "");
        js.publish("LIMITED.a", "y");
        js.api("STREAM.MSG.DELETE.DELETED", "{'seq':1}");
        server.advance(Duration.ofSeconds(2));
        Await.until("it has expired", () -> js.state("EXPIRED").path("messages").asInt() == 0);
    }

    @Test
    void shouldKnowAllIdsAfterARestart() {
        // given
        try (TestServer server = start();
                JetStreamWire js = new JetStreamWire(server)) {
            fill(server, js);
        }

        for (int restarts = 0; restarts < 2; restarts++) {
            try (TestServer server = start();
                    JetStreamWire js = new JetStreamWire(server)) {
                for (String stream : STREAMS) {
                    // when
                    String again = publish(js, stream);

                    // then
                    assertThat(again).as(stream).contains("\"seq\":1,\"duplicate\": true");
                }
            }
        }
    }

    @Test
    void shouldReadTheIdsOfStoredMessagesWhereNoneWereKept() throws IOException {
        // given: a store as it was before ids had files of their own
        try (TestServer server = start();
                JetStreamWire js = new JetStreamWire(server)) {
            fill(server, js);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path path :
                    files.filter(each -> each.toString().endsWith(".ids")).toList()) {
                Files.delete(path);
            }
        }

        for (int restarts = 0; restarts < 2; restarts++) {
            try (TestServer server = start();
                    JetStreamWire js = new JetStreamWire(server)) {
                // when
                String again = publish(js, "STORED");

                // then
                assertThat(again).contains("\"seq\":1,\"duplicate\": true");
                assertThat(js.state("LIMITED").path("messages").asInt()).isEqualTo(1);
            }
        }
    }
}
