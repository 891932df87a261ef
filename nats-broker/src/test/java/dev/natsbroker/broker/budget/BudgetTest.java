package dev.natsbroker.broker.budget;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.broker.budget.CountedServers.Counts;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Counts what the main scenarios cost, and compares it with {@link Budgets}. A batch is one write to the socket, and the next follows its last
 * response, so the server does the same however slowly it runs. What timing still adds to some rounds, a low quantile leaves out.
 */
@Tag("full")
@Tag("processes")
@ParameterizedClass(name = "{0} processors")
@ValueSource(ints = {2, 64})
class BudgetTest {
    private static final int ROUNDS = 21;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int BATCHES_IN_A_ROUND = 10;
    private static final int BATCHES = (WARM_UP_ROUNDS + ROUNDS) * BATCHES_IN_A_ROUND;
    private static final Batch SMALL = new Batch(100, 128);
    private static final Batch LARGE = new Batch(1, 64 << 10);

    private final int processors;
    private final Budgets budgets;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private record Batch(int messages, int payloadBytes) {
        /** The commands that publish it; {@code address} gives the subject and reply subject of each message. */
        String publish(IntFunction<String> address) {
            String body = " " + payloadBytes + "\r\n" + "x".repeat(payloadBytes) + "\r\n";
            return each(i -> "PUB " + address.apply(i) + body);
        }

        String each(IntFunction<String> command) {
            return IntStream.range(0, messages).mapToObj(command).collect(joining());
        }
    }

    private record Received(String reply, String payload) {}

    BudgetTest(int processors) {
        this.processors = processors;
        this.budgets = new Budgets(processors);
    }

    @BeforeAll
    static void requireCountsOfSystemCalls() {
        assumeTrue(Files.exists(Path.of("/proc/thread-self/io")), "needs the I/O accounting of Linux");
    }

    @AfterEach
    void closeAndAssert() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        budgets.assertKept();
    }

    @Test
    void shouldKeepTheBudgetsOfAnIdleServerAndOfCoreMessages() throws IOException {
        CountedServers server = start(1);
        checkHeap("idle", server);
        RawClient publisher = connect(server, 0);
        RawClient subscriber = connect(server, 0).send("UNSUB 1\r\nSUB a.* 2\r\nSUB service workers 3\r\n");
        subscriber.expectSilenceUntilPong();
        int[] subjects = {0};
        Runnable newSubjects = () -> {
            publisher.send(SMALL.publish(i -> "a." + subjects[0]++));
            receive(subscriber, SMALL);
        };

        check("publish and subscribe", server, SMALL, () -> {
            publisher.send(SMALL.publish(i -> "a.b"));
            receive(subscriber, SMALL);
        });
        check("request and reply", server, SMALL, () -> {
            publisher.send(SMALL.publish(i -> "service inbox." + i));
            List<Received> requests = receive(subscriber, SMALL);
            subscriber.send(SMALL.publish(i -> requests.get(i).reply));
            receive(publisher, SMALL);
        });
        while (subjects[0] < 300_000) {
            newSubjects.run(); // until the match cache is full
        }
        check("a new subject each", server, SMALL, newSubjects);
    }

    @Test
    void shouldKeepTheBudgetsOfAFileStreamAndItsConsumer() throws IOException {
        CountedServers server = start(1);
        RawClient client = connect(server, 0);
        createStream(client, "SMALL", "");
        createStream(client, "LARGE", "");

        check("file stream, 128 bytes", server, SMALL, () -> store(client, SMALL, i -> "SMALL.a"));
        check("file stream, 64 KiB", server, LARGE, () -> store(client, LARGE, i -> "LARGE.a"));
        request(client, "CONSUMER.CREATE.SMALL.C", """
                {"stream_name":"SMALL","config":{"durable_name":"C","ack_policy":"explicit"}}""");
        check("pull consumer with acks", server, SMALL, () -> {
            client.send("PUB $JS.API.CONSUMER.MSG.NEXT.SMALL.C inbox.a 3\r\n" + SMALL.messages + "\r\n");
            List<Received> pulled = receive(client, SMALL);
            int last = SMALL.messages - 1;
            client.send(SMALL.each(i -> "PUB " + pulled.get(i).reply + (i == last ? " inbox.a" : "") + " 0\r\n\r\n"));
            receive(client);
        });
    }

    @Test
    void shouldKeepTheBudgetsOfAKeyValueStore() throws IOException {
        CountedServers server = start(1);
        RawClient client = connect(server, 0);
        createStream(client, "KV", ",\"max_msgs_per_subject\":1,\"allow_direct\":true,\"discard\":\"new\"");

        check("key-value, put", server, SMALL, () -> store(client, SMALL, i -> "KV.key" + i));
        check("key-value, get", server, SMALL, () -> {
            client.send(SMALL.each(i -> "PUB $JS.API.DIRECT.GET.KV.KV.key" + i + " inbox.a 0\r\n\r\n"));
            assertThat(receive(client, SMALL)).allMatch(value -> value.payload.endsWith("x"));
        });
    }

    @Test
    void shouldKeepTheBudgetsOfThreeReplicas() throws IOException {
        CountedServers cluster = start(3);
        checkHeap("idle, three servers", cluster);
        RawClient first = connect(cluster, 0);
        JsonNode stream = Await.success(() -> "a stream", () -> createStream(first, "R", ",\"num_replicas\":3"));
        RawClient client = connect(
                cluster,
                Integer.parseInt(stream.at("/cluster/leader").asString().substring(1)));

        check("three replicas, 128 bytes", cluster, SMALL, () -> store(client, SMALL, i -> "R.a"));
        check("three replicas, 64 KiB", cluster, LARGE, () -> store(client, LARGE, i -> "R.a"));
    }

    private void checkHeap(String scenario, CountedServers servers) throws IOException {
        budgets.compare(scenario, Map.of(Figure.HEAP, servers.heapBytes() / 1024.0));
    }

    /** Files are also written in large steps that most rounds do not have, so their bytes are counted over several rounds. */
    private void check(String scenario, CountedServers servers, Batch batch, Runnable exchange) throws IOException {
        List<Counts> counts = new ArrayList<>();
        for (int done = 1; done <= BATCHES; done++) {
            exchange.run();
            if (done % BATCHES_IN_A_ROUND == 0 && done >= WARM_UP_ROUNDS * BATCHES_IN_A_ROUND) {
                counts.add(servers.counts());
            }
        }
        double written = ofABatch(counts, Counts::written, ROUNDS / 3);
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.ALLOCATED, ofABatch(counts, Counts::allocated, 1) / batch.messages);
        figures.put(Figure.WRITTEN, written / batch.messages / batch.payloadBytes);
        figures.put(Figure.SYNCS, ofABatch(counts, Counts::syncs, 1));
        figures.put(Figure.CALLS, ofABatch(counts, Counts::calls, 1));
        budgets.compare(scenario, figures);
    }

    /** The lower quartile of the spans of so many rounds, divided by their batches. */
    private static double ofABatch(List<Counts> counts, ToLongFunction<Counts> figure, int rounds) {
        long[] spans = IntStream.rangeClosed(rounds, ROUNDS)
                .mapToLong(end -> figure.applyAsLong(counts.get(end)) - figure.applyAsLong(counts.get(end - rounds)))
                .sorted()
                .toArray();
        return (double) spans[spans.length / 4] / rounds / BATCHES_IN_A_ROUND;
    }

    private CountedServers start(int count) throws IOException {
        CountedServers servers = new CountedServers(folder, count, processors);
        opened.add(servers);
        return servers;
    }

    private RawClient connect(CountedServers servers, int number) throws IOException {
        RawClient client = RawClient.connect(servers.port(number), "\"headers\":true");
        opened.add(client);
        return client.answeringPings().send("SUB inbox.* 1\r\n").expectSilenceUntilPong();
    }

    private static JsonNode createStream(RawClient client, String name, String more) {
        return request(
                client, "STREAM.CREATE." + name, "{\"name\":\"%s\",\"subjects\":[\"%1$s.*\"]%s}".formatted(name, more));
    }

    private static JsonNode request(RawClient client, String endpoint, String body) {
        client.send("PUB $JS.API." + endpoint + " inbox.a " + body.length() + "\r\n" + body + "\r\n");
        String response = receive(client).payload;
        assertThat(response).doesNotContain("\"error\"");
        return GoJson.tree(response.getBytes(StandardCharsets.UTF_8));
    }

    private static void store(RawClient client, Batch batch, IntFunction<String> subject) {
        client.send(batch.publish(i -> subject.apply(i) + " inbox.a"));
        assertThat(receive(client, batch)).noneMatch(ack -> ack.payload.contains("error"));
    }

    private static List<Received> receive(RawClient client, Batch batch) {
        return IntStream.range(0, batch.messages).mapToObj(i -> receive(client)).toList();
    }

    private static Received receive(RawClient client) {
        String[] line = client.readLine().strip().split(" +");
        byte[] body = client.receive(Integer.parseInt(line[line.length - 1]) + 2);
        return new Received(line[3], new String(body, 0, body.length - 2, StandardCharsets.UTF_8));
    }
}
