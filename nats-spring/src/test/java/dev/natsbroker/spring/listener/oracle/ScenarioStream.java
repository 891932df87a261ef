package dev.natsbroker.spring.listener.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.listener.oracle.Scenario.Kind;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The streams of a scenario. Of a partitioned stream, only the first partition gets messages, each with a key of its own. */
final class ScenarioStream {
    static final String NAME = "S";
    static final String CONSUMER = "C";
    static final String DEAD_LETTERS = "dead";

    private final Connection connection;
    private final JetStreamManagement management;
    private final @Nullable Partitioning partitioning;
    private int count;

    ScenarioStream(Connection connection, Scenario.Stream kind) throws IOException, JetStreamApiException {
        this.connection = connection;
        this.management = connection.jetStreamManagement();
        this.partitioning =
                kind == Scenario.Stream.PARTITIONED ? new Partitioning(NAME, 2, "key", List.of("in.{key}")) : null;
        for (String earlier : management.getStreamNames()) {
            management.deleteStream(earlier);
        }
        management.addStream(inMemory(DEAD_LETTERS, DEAD_LETTERS).build());
        StreamConfiguration.Builder stream = inMemory(NAME, "in.*")
                .retentionPolicy(
                        kind == Scenario.Stream.WORK_QUEUE ? RetentionPolicy.WorkQueue : RetentionPolicy.Limits);
        if (partitioning == null) {
            management.addStream(stream.allowMessageSchedules().build());
        } else {
            new PartitionProvisioning(connection, JetStreamOptions.defaultOptions(), Provision.CREATE)
                    .provision(partitioning.declare(stream.build()), partitioning);
        }
    }

    private static StreamConfiguration.Builder inMemory(String name, String subject) {
        return StreamConfiguration.builder().name(name).subjects(subject).storageType(StorageType.Memory);
    }

    /** The sequence of the last message. */
    int count() {
        return count;
    }

    void publish(Kind kind) throws IOException, JetStreamApiException {
        count++;
        Headers headers = kind != Kind.SCHEDULE
                ? null
                : new Headers().put("Nats-Schedule", "@at 2100-01-01T00:00:00Z").put("Nats-Schedule-Target", "in.due");
        String payload = kind == Kind.UNREADABLE ? "no number" : Integer.toString(count);
        connection.jetStream().publish(subjectOf(kind), headers, payload.getBytes(UTF_8));
    }

    private String subjectOf(Kind kind) {
        if (partitioning == null) {
            return "in.k" + count;
        }
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "k" + count + "-" + i)
                .filter(key -> partitioning.partitionOf(key) == (kind == Kind.MISPLACED ? 1 : 0))
                .map(key -> partitioning.prefixOf(0) + "in." + key)
                .findFirst()
                .orElseThrow();
    }

    /** How many deliveries the durable consumer has made; -1 while it has messages that it has never delivered. */
    long deliveries() throws IOException, JetStreamApiException {
        var info = management.getConsumerInfo(partitioning == null ? NAME : partitioning.streamOf(0), CONSUMER);
        return info.getNumPending() > 0 ? -1 : info.getDelivered().getConsumerSequence();
    }

    long deadLetters() throws IOException, JetStreamApiException {
        return management.getStreamInfo(DEAD_LETTERS).getStreamState().getMsgCount();
    }
}
