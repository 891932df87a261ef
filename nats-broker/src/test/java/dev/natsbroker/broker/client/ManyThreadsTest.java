package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with the heap of a small pod, and 32 event loops and lanes. */
@Tag("full")
@Tag("processes")
class ManyThreadsTest {
    private static final int THREADS = 32;

    private final List<RawClient> clients = new ArrayList<>();

    @TempDir
    private Path store;

    @AfterEach
    void closeClients() {
        clients.forEach(RawClient::close);
    }

    @Test
    void shouldStoreADocumentFromEachLoopOnEachLane() throws IOException {
        String document = "x".repeat(300_000);
        try (BrokerProcess broker = BrokerProcess.startWithThreads(store, THREADS, "100m")) {
            connectAndCreateStreams(broker);

            for (RawClient client : clients) {
                for (int stream = 0; stream < THREADS; stream++) {
                    assertThat(ask(client, "S" + stream, document)).contains("\"seq\"");
                }
            }
        }
    }

    @Test
    void shouldKeepItsJournalsWithinTheSpaceOfOne() throws IOException {
        String publishes = "PUB S%d 1000\r\n" + "x".repeat(1000) + "\r\n";
        try (BrokerProcess broker = BrokerProcess.startWithThreads(store, THREADS, "100m")) {
            connectAndCreateStreams(broker);

            for (int round = 0; round < 20; round++) {
                for (int stream = 0; stream < THREADS; stream++) {
                    ask(clients.get(stream).send(publishes.formatted(stream).repeat(200)), "S" + stream, "last");
                }
            }
            broker.kill();
        }

        // With this heap a file has 12 MiB. A single journal has one in use, one in a checkpoint, and up to two spares.
        try (Stream<Path> files = Files.walk(store.resolve("jetstream/journal"))) {
            assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(2 * 4 * (12 << 20));
        }
    }

    private void connectAndCreateStreams(BrokerProcess broker) {
        for (int i = 0; i < THREADS; i++) {
            RawClient client =
                    RawClient.connect(broker.port()).answeringPings().send("SUB reply.%d 1\r\n".formatted(i));
            clients.add(client);
            ask(client, "$JS.API.STREAM.CREATE.S" + i, "{\"name\":\"S%d\",\"max_msgs\":1}".formatted(i));
        }
    }

    private String ask(RawClient client, String subject, String body) {
        client.send("PUB %s reply.%d %d\r\n%s\r\n".formatted(subject, clients.indexOf(client), body.length(), body));
        assertThat(client.readLine()).startsWith("MSG reply.");
        String response = client.readLine();
        assertThat(response).doesNotContain("error");
        return response;
    }
}
