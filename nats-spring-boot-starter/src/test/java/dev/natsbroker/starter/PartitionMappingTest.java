package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other clients publish through the mapping that the starter prints, so the server's {@code partition()} must be the starter's. */
@EmbeddedNats(config = PartitionMappingTest.CONF)
@Tag("full")
class PartitionMappingTest {
    private static final Partitioning ORDERS =
            new Partitioning("ORDERS", 12, "customer", List.of("orders.{region}.{customer}.>"));
    static final String CONF =
            "mappings { \"orders.*.*.>\": \"ORDERS.{{partition(12,2)}}.orders.{{wildcard(1)}}.{{wildcard(2)}}.>\" }";
    private static final String LETTERS = "abcXYZ019-_üß李🙂";

    @TempDir
    Path folder;

    @Test
    void shouldPrintTheMapping() {
        assertThat(CONF).isEqualTo("mappings { " + String.join(", ", ORDERS.mappings()) + " }");
    }

    @Test
    void shouldAgreeWithThisServer(NatsBroker broker) throws Exception {
        assertSamePartitions(broker.clientUri().toString());
    }

    @Test
    @Tag("reference")
    void shouldAgreeWithNatsServer() throws Exception {
        String executable = System.getProperty("test.nats-server", "");
        assumeFalse(executable.isEmpty(), "needs -Dtest.nats-server");
        Path conf = Files.writeString(folder.resolve("nats.conf"), CONF);
        try (ReferenceServer server = new ReferenceServer(executable, "-c", conf.toString())) {
            assertSamePartitions(server.url());
        }
    }

    private static void assertSamePartitions(String url) throws Exception {
        Random random = new Random(1);
        Connection connection =
                Nats.connect(Options.builder().server(url).supportUTF8Subjects().build());
        try {
            Subscription mapped = connection.subscribe("ORDERS.>");
            for (int round = 0; round < 10; round++) {
                List<String> subjects = Stream.generate(() -> "orders.eu." + key(random) + ".paid")
                        .limit(1000)
                        .toList();
                subjects.forEach(subject -> connection.publish(subject, null));
                for (String subject : subjects) {
                    assertThat(mapped.nextMessage(Wait.LIMIT).getSubject())
                            .isEqualTo(
                                    PartitionedMessage.of(ORDERS, subject, null).subject());
                }
            }
        } finally {
            connection.close();
        }
    }

    private static String key(Random random) {
        int[] letters = LETTERS.codePoints().toArray();
        int[] chosen = random.ints(1 + random.nextInt(12), 0, letters.length)
                .map(i -> letters[i])
                .toArray();
        return new String(chosen, 0, chosen.length);
    }
}
