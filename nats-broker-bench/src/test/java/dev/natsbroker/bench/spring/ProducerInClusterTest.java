package dev.natsbroker.bench.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/**
 * An application with the default settings publishes half a million messages without ids, while its connection is cut, the leader steps down,
 * and each of three servers is killed. Each fault follows a number of calls, so the machine's speed changes only how long it takes.
 */
@Tag("full")
@Tag("applications")
class ProducerInClusterTest extends ProducerFixture {
    private static final int CALLS = 500_000;
    private static final int STEP = 28_000;
    private static final List<String> STREAMS = List.of("ASYNC", "BLOCKING", "REACTIVE");

    /** By their names. */
    private final Map<String, NodeProcess> servers = new LinkedHashMap<>();

    private final List<Cable> cables = new ArrayList<>();
    private Connection operator;
    private Calls async;
    private Calls blocking;
    private Calls reactive;
    private CompletableFuture<Void> others = CompletableFuture.completedFuture(null);

    @Test
    void shouldStoreEachCallOnceAndInOrder() throws Exception {
        // given
        startCluster();
        ApplicationContext application =
                application(cables.stream().map(Cable::url).collect(Collectors.joining(",")));
        createPublishers(application);

        // when
        killEachServer();
        publishThrough(
                "a step-down",
                () -> operator.publish("$JS.API.STREAM.LEADER.STEPDOWN.ASYNC", operator.createInbox(), null));
        publish(CALLS - async.size());
        others.join();
        async.awaitAll();
        STREAMS.forEach(this::awaitAllReplicas);

        // then
        assertThat(async.size()).isEqualTo(CALLS);
        async.assertEqualTo(operator, "ASYNC");
        blocking.assertEqualTo(operator, "BLOCKING");
        reactive.assertEqualTo(operator, "REACTIVE");
        assertThat(application
                        .getBean(DefaultNatsConnectionFactory.class)
                        .publishCounts()
                        .repeats())
                .isPositive();
    }

    private void createPublishers(ApplicationContext application) {
        JetStreamOperations jetStream = application.getBean(JetStreamOperations.class);
        ReactiveJetStreamOperations reactiveJetStream = application.getBean(ReactiveJetStreamOperations.class);
        async = Calls.async(jetStream, "ASYNC", 1_000, 3);
        // The default of a blocking call is 5 s, which a busy machine may need for an election.
        blocking = new Calls(number -> CompletableFuture.completedFuture(jetStream
                .to("BLOCKING.a")
                .payload(Integer.toString(number))
                .timeout(LIMIT)
                .publish()));
        reactive = new Calls(number -> reactiveJetStream
                .publish("REACTIVE.a", Integer.toString(number))
                .toFuture());
    }

    /** The leader goes first, unless it has had its turn. */
    private void killEachServer() throws IOException {
        List<String> spared = new ArrayList<>(servers.keySet());
        while (!spared.isEmpty()) {
            String leader = awaitAllReplicas("ASYNC").getLeader();
            String name = spared.remove(Math.max(0, spared.indexOf(leader)));
            NodeProcess victim = Objects.requireNonNull(servers.get(name));
            publishThrough("a cut", () -> cables.forEach(Cable::cut));
            publishThrough(name.equals(leader) ? "a killed leader" : "a killed follower", victim::kill);
            victim.start();
            publish(STEP);
            await("the restart of " + name).until(victim::hasStarted);
            STREAMS.forEach(this::awaitAllReplicas);
        }
    }

    private void publishThrough(String what, Runnable fault) {
        publish(STEP);
        long start = System.nanoTime();
        fault.run();
        publish(1);
        CompletableFuture<Long> millis = async.last().thenApply(stored -> (System.nanoTime() - start) / 1_000_000);
        publish(STEP);
        System.out.println("The first call after " + what + " took " + millis.join() + " ms");
    }

    /** The other publishers keep pace, on a thread of their own. */
    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            if (async.size() % 500 == 0) {
                others = others.thenRunAsync(this::publishInOtherWays, NatsScheduler.system());
            }
            async.publish(1);
        }
    }

    private void publishInOtherWays() {
        reactive.publish(20);
        blocking.publish(1);
    }

    private void startCluster() throws IOException {
        List<Integer> ports = List.of(reservePort(), reservePort(), reservePort());
        List<Integer> routes = List.of(reservePort(), reservePort(), reservePort());
        for (int i = 0; i < 3; i++) {
            String name = "s" + ports.get(i);
            NodeProcess server = new NodeProcess(
                    folder.resolve(name + ".log"),
                    "server",
                    folder.resolve(name).toString(),
                    ports.get(i).toString(),
                    routes.get(i).toString(),
                    Node.urls(routes));
            servers.put(name, killLater(server));
            cables.add(closeLater(new Cable(ports.get(i))));
        }
        await("the start of all servers").until(() -> servers.values().stream().allMatch(NodeProcess::hasStarted));
        operator = connect(Node.urls(ports));
        STREAMS.forEach(stream -> addStream(operator, stream, 3));
    }

    private ClusterInfo awaitAllReplicas(String stream) {
        return await("all replicas of " + stream)
                .until(
                        () -> operator.jetStreamManagement()
                                .getStreamInfo(stream)
                                .getClusterInfo(),
                        cluster -> cluster.getReplicas().stream()
                                        .filter(Replica::isCurrent)
                                        .count()
                                == 2);
    }
}
