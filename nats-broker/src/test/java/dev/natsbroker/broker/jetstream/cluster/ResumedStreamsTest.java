package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams whose messages leave when they are acknowledged, after a restart or with another leader. */
@Tag("full")
class ResumedStreamsTest {
    private static final String QUEUE =
            "'retention':'workqueue','max_msgs':2,'discard':'new','sources':[{'name':'origin'}]";

    private ReplicatedCluster cluster;
    private ClusterClient app;

    @BeforeEach
    void prepare(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Starts a single server, or starts it again. */
    private void startAlone() {
        cluster.names().forEach(cluster::stop);
        cluster.start("S1", "");
        app = cluster.connect("S1");
    }

    private void consumer(String name, String settings) {
        app.ok(
                "CONSUMER.CREATE.s." + name,
                "{'stream_name':'s','config':{'durable_name':'%s','ack_policy':'explicit',%s}}"
                        .formatted(name, settings));
    }

    @Test
    void shouldRemoveAtAStartWhatAllConsumersHaveAcknowledged() {
        startAlone();
        app.create("s", 1, "'retention':'interest'");
        consumer("kept", "'filter_subject':'s.x'");
        consumer("lost", "'mem_storage':true");
        app.once("s.y", new Headers(), "for the lost one");
        app.publish("s", 2, 4);
        app.consumeUpTo("s", "kept", 3);
        assertThat(app.contents("s")).hasSize(4);

        startAlone();

        cluster.await("the sweep", () -> app.contents("s").equals(List.of("for the lost one", "message-4")));
    }

    @Test
    void shouldKeepAnInterestStreamThatHasLostAllItsConsumers() {
        startAlone();
        app.create("s", 1, "'retention':'interest'");
        consumer("lost", "'mem_storage':true");
        app.publish("s", 1, 2);

        startAlone();

        assertThat(app.contents("s")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldContinueTheSourceOfADrainedWorkQueue(int replicas) {
        if (replicas == 1) {
            startAlone();
        } else {
            List.of("S1", "S2", "S3").forEach(cluster::start);
            app = cluster.awaitHealthy().connect("S1");
        }
        fillQueue(replicas);
        app.consumer("s", "c");
        app.consumeUpTo("s", "c", 2);

        if (replicas == 1) {
            startAlone();
        } else {
            app.makeLeader("s", cluster.otherThan(app.leaderOf("s")));
        }

        cluster.await("the rest", () -> app.contents("s").equals(ClusterClient.texts(3, 4)));
    }

    @Test
    void shouldNotFetchAgainWhatHasLeftBeforeAnOlderMessage() {
        startAlone();
        fillQueue(1);
        app.ok("STREAM.MSG.DELETE.s", "{'seq':2}");

        startAlone();

        cluster.await("the next message", () -> app.contents("s").size() == 2);
        assertThat(app.contents("s")).containsExactly("message-1", "message-3");
    }

    /** The queue takes two of the four messages of its origin, all of which are older than its own. */
    private void fillQueue(int replicas) {
        create("origin", 1, "");
        app.publish("origin", 1, 4);
        create("s", replicas, QUEUE);
        cluster.await("a full queue", () -> app.contents("s").size() == 2);
    }

    /** The meta leader may not have entered all servers yet. */
    private void create(String name, int replicas, String settings) {
        cluster.await(
                "a place for " + name,
                () -> !app.api("STREAM.CREATE." + name, ClusterClient.config(name, replicas, settings))
                        .has("error"));
    }
}
