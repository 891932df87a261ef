package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct gets that the replicas of a stream share. An election may happen at any time on a busy machine, and then there are no responders. */
@Tag("full")
class SharedGetsTest {

    private static final String GET = "$JS.API.DIRECT.GET.s.";
    private static final String DIRECT = "'allow_direct':true";
    private static final int LARGE_BYTES = 200_000;

    private ReplicatedCluster cluster;
    private ClusterClient app;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.of(folder, 3);
        app = cluster.connect("S1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void create(String stream, String config) {
        cluster.await(
                "a place for " + stream,
                () -> !app.api("STREAM.CREATE." + stream, config).has("error"));
    }

    private void createStream(int replicas) {
        create("s", ClusterClient.config("s", replicas, DIRECT));
        cluster.retry(() -> app.connection().jetStream().publish("s.large", new byte[LARGE_BYTES]));
    }

    private Message get(ClusterClient client, String subject) {
        return cluster.retry(
                () -> Objects.requireNonNull(client.connection().request(GET + subject, null, Duration.ofSeconds(5))));
    }

    /** A server has answered by itself if its client has got a message that is larger than all that its routes have brought. */
    private void awaitOwnAnswersOf(String stream) {
        for (String server : cluster.names()) {
            ClusterClient client = cluster.connect(server);
            cluster.await(server + " answers from its replica of " + stream, () -> {
                long before = routedBytes(server);
                Message answer = get(client, "s.large");
                return answer.getData().length == LARGE_BYTES
                        && stream.equals(answer.getHeaders().getFirst("Nats-Stream"))
                        && routedBytes(server) - before < LARGE_BYTES;
            });
        }
    }

    private long routedBytes(String server) {
        return cluster.page(server, "/routez")
                .get("routes")
                .valueStream()
                .mapToLong(route -> route.get("in_bytes").asLong())
                .sum();
    }

    @Test
    void shouldShowAtEveryServerWhatWasJustAcknowledged() {
        createStream(3);
        awaitOwnAnswersOf("s");
        List<ClusterClient> clients =
                cluster.names().stream().map(cluster::connect).toList();

        for (int i = 0; i < 180; i++) {
            String value = "value-" + i;
            assertThat(clients.get(i % 3).publish("s", value).has("error")).isFalse();

            assertThat(get(clients.get(i / 3 % 3), "s.x").getData())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(value);
        }
    }

    @Test
    void shouldAnswerForTheOriginFromEveryReplicaOfAMirror() {
        createStream(1);

        create("m", "{'name':'m','num_replicas':3,'mirror':{'name':'s'},'mirror_direct':true}");

        awaitOwnAnswersOf("m");
    }

    @Test
    void shouldDropNoGetWhileTheLeaderHandsOver() throws InterruptedException {
        createStream(3);
        app.publish("s", "value");
        awaitOwnAnswersOf("s");
        String other = cluster.otherThan("S1", app.leaderOf("s"));
        Connection reader = cluster.connect("S1").connection();
        Subscription answers = reader.subscribe(reader.createInbox());

        CompletableFuture<Void> change = CompletableFuture.runAsync(() -> app.makeLeader("s", other));
        try {
            do {
                getSeveral(reader, answers);
            } while (!change.isDone());
        } finally {
            change.join();
        }
    }

    private static void getSeveral(Connection reader, Subscription answers) throws InterruptedException {
        int count = 20;
        for (int i = 0; i < count; i++) {
            reader.publish(GET + "s.x", answers.getSubject(), null);
        }
        for (int i = 0; i < count; i++) {
            Message answer = answers.nextMessage(Await.LIMIT);
            assertThat(answer).isNotNull();
            if (answer.isStatusMessage()) {
                assertThat(answer.getStatus().getCode()).isEqualTo(503);
            } else {
                assertThat(answer.getData()).asString(StandardCharsets.UTF_8).isEqualTo("value");
            }
        }
    }
}
