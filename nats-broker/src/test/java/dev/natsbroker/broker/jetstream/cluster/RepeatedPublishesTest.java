package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client of each server publishes without reply subjects, and repeats its payload, while the stream changes its leader. */
@Tag("full")
class RepeatedPublishesTest {
    private static final byte[] PAYLOAD = "paid".getBytes(UTF_8);

    private static ReplicatedCluster cluster;
    private static ClusterClient admin;
    private static List<Connection> publishers;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.of(folder, 3);
        admin = cluster.connect("S1");
        publishers = cluster.names().stream()
                .map(server -> cluster.connect(server).connection())
                .toList();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldStoreEachOfManyEqualPublishesOnce() {
        assertEachStoredOnce("equal", number -> new Headers(), () -> stepDownTwice("equal"));
    }

    @Test
    void shouldStoreEachOnceThatOtherSubscribersGetToo() {
        publishers.forEach(each -> each.createDispatcher(message -> {}).subscribe("heard.>"));

        assertEachStoredOnce("heard", number -> new Headers(), () -> stepDownTwice("heard"));
    }

    @Test
    void shouldTellTracedPublishesApartByTheirHeaders() {
        IntFunction<Headers> traced = number -> new Headers()
                .add("traceparent", "00-%032x-%016x-01".formatted(number, number))
                .add("Nats-Trace-Dest", "reports");

        assertEachStoredOnce("traced", traced, () -> stepDownTwice("traced"));
    }

    @Test
    void shouldStoreEachOnceWhileTheReplicasChange() {
        assertEachStoredOnce("scaled", number -> new Headers(), () -> {
            for (int replicas : List.of(1, 3)) {
                admin.update("scaled", replicas, "");
                cluster.await("the move", () -> admin.serversOf("scaled").size() == replicas);
            }
        });
    }

    private static void stepDownTwice(String stream) {
        for (int i = 0; i < 2; i++) {
            admin.makeLeader(stream, cluster.otherThan(admin.leaderOf(stream)));
        }
    }

    private static void assertEachStoredOnce(String stream, IntFunction<Headers> headers, Runnable changeOfLeaders) {
        admin.create(stream, 3, "");
        cluster.names().forEach(server -> cluster.connect(server).publish(stream, "before-" + server));
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Integer> published =
                CompletableFuture.supplyAsync(() -> publishUntil(isOver, stream, headers));

        try {
            changeOfLeaders.run();
        } finally {
            isOver.set(true);
        }

        int count = published.join();
        publishers.forEach(each -> new ClusterClient(cluster, each)
                .publish(stream, "after-" + each.getServerInfo().getServerName()));
        assertThat(admin.info(stream).at("/state/messages").asInt()).isEqualTo(count + 2 * publishers.size());
    }

    private static int publishUntil(AtomicBoolean isOver, String stream, IntFunction<Headers> headers) {
        int count = 0;
        while (!isOver.get()) {
            Connection publisher = publishers.get(count++ % publishers.size());
            publisher.publish(stream + ".x", headers.apply(count), PAYLOAD);
            try {
                publisher.flush(Duration.ofMinutes(1));
            } catch (TimeoutException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }
        return count;
    }
}
