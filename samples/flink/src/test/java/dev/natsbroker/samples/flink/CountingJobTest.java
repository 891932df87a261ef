package dev.natsbroker.samples.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.SubjectTransform;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CountingJobTest {
    private static final int CUSTOMERS = 10;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose
    private final MiniCluster flink = new MiniCluster(new MiniClusterConfiguration.Builder()
            .withRandomPorts()
            .setCommonBindAddress("127.0.0.1")
            .setNumSlotsPerTaskManager(2)
            .build());

    @AutoClose
    private ServerProcess server;

    @AutoClose
    private Connection nats;

    private JetStreamManagement streams;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        Awaitility.setDefaultTimeout(LIMIT);
        server = new ServerProcess(folder);
        server.start();
        connect();
        for (int number = 0; number < CountingJob.PARTITIONS; number++) {
            streams.addStream(partition(number));
        }
        flink.start();
    }

    @Test
    void shouldStoreEachCountOnceThroughAFailureOfTheJobAndAKillOfTheServer() throws Exception {
        streams.addStream(countsUpTo(200));
        JobID job = submit();
        placeOrders(100);
        awaitCounts(100);
        flink.triggerCheckpoint(job).join();

        // The full stream fails the job, which then repeats what came after the checkpoint.
        List<String> sent = new CopyOnWriteArrayList<>();
        nats.createDispatcher(result ->
                        sent.add(result.getHeaders().getFirst(Count.KEY) + ' ' + new String(result.getData(), UTF_8)))
                .subscribe("counts");
        placeOrders(200);
        await().until(() -> sent.size() > Set.copyOf(sent).size());
        streams.updateStream(countsUpTo(-1));
        awaitCounts(300);

        placeOrders(200);
        nats.close();
        server.kill();
        server.start();
        connect();
        placeOrders(100);
        awaitCounts(600);

        List<Integer> ascending =
                IntStream.rangeClosed(1, 600 / CUSTOMERS).boxed().toList();
        assertThat(countsByCustomer().values()).hasSize(CUSTOMERS).allMatch(ascending::equals);
    }

    private void connect() throws Exception {
        nats = Nats.connect(
                Options.builder().server(server.url()).connectionTimeout(LIMIT).build());
        streams = nats.jetStreamManagement();
    }

    /** Only the test makes checkpoints, so that it knows what is repeated. */
    private JobID submit() {
        StreamExecutionEnvironment job = new StreamExecutionEnvironment();
        job.enableCheckpointing(Duration.ofDays(365).toMillis());
        CountingJob.define(job, server.url());
        return flink.submitJob(job.getStreamGraph().getJobGraph()).join().getJobID();
    }

    /** As the starter creates it. */
    private static StreamConfiguration partition(int number) {
        String prefixed = "ORDERS." + number + ".>";
        return StreamConfiguration.builder()
                .name("ORDERS-" + number)
                .subjects(prefixed)
                .subjectTransform(new SubjectTransform(prefixed, ">"))
                .metadata(Map.ofEntries(
                        Map.entry("partition.of", "ORDERS"),
                        Map.entry("partition.number", Integer.toString(number)),
                        Map.entry("partition.count", Integer.toString(CountingJob.PARTITIONS)),
                        Map.entry("partition.subjects", "orders.>")))
                .build();
    }

    private static StreamConfiguration countsUpTo(long messages) {
        return StreamConfiguration.builder()
                .name("COUNTS")
                .subjects("counts")
                .duplicateWindow(Duration.ofHours(1))
                .maxMessages(messages)
                .discardPolicy(DiscardPolicy.New)
                .build();
    }

    private void placeOrders(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            nats.jetStream().publish("orders.placed", new Headers().put(Count.KEY, "customer" + i % CUSTOMERS), null);
        }
    }

    /** A reader notices that its consumer is gone only by missed heartbeats, which takes most of a minute. */
    private void awaitCounts(int count) {
        await().atMost(LIMIT.multipliedBy(3)).until(this::stored, stored -> stored >= count);
    }

    private long stored() throws Exception {
        return streams.getStreamInfo("COUNTS").getStreamState().getLastSequence();
    }

    private Map<String, List<Integer>> countsByCustomer() throws Exception {
        Map<String, List<Integer>> counts = new HashMap<>();
        for (long sequence = 1; sequence <= stored(); sequence++) {
            MessageInfo result = streams.getMessage("COUNTS", sequence);
            counts.computeIfAbsent(result.getHeaders().getFirst(Count.KEY), customer -> new ArrayList<>())
                    .add(Integer.valueOf(new String(result.getData(), UTF_8)));
        }
        return counts;
    }
}
