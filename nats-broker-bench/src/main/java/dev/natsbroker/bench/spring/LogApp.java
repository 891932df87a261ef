package dev.natsbroker.bench.spring;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.Topology;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A Spring Boot application that writes and reads a {@link Log} with the starter's ordinary API. Its arguments are the address of a server,
 * the number of replicas, and any properties, which may declare the stream {@code LOG} with partitions and the subject {@code log.{key}}.
 */
@EnableAutoConfiguration
public final class LogApp implements Log {
    private static final String STREAM = "LOG";
    private static final String BATCHES = "batches";
    private static final String EACH = "each";
    private static final int CREATE_ATTEMPTS = 60;

    private final JetStreamOperations jetStream;
    private final NatsListenerEndpointRegistry listeners;
    private final TopologyProvisioner provisioner;
    private final @Nullable Partitioning partitioning;
    private final String[] keyed =
            IntStream.range(0, KEYS).mapToObj(i -> "log.k" + i).toArray(String[]::new);
    private final int replicas;
    private final AtomicInteger handled = new AtomicInteger();
    private volatile int expected;
    private volatile CountDownLatch finished = new CountDownLatch(0);

    LogApp(
            JetStreamOperations jetStream,
            NatsListenerEndpointRegistry listeners,
            Topology topology,
            TopologyProvisioner provisioner,
            @Value("${replicas}") int replicas) {
        StreamConfiguration declared = topology.findStream(STREAM);
        this.partitioning = declared == null ? null : Partitioning.declaredBy(declared);
        this.provisioner = provisioner;
        this.jetStream = jetStream;
        this.listeners = listeners;
        this.replicas = replicas;
    }

    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(LogApp.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "nats.servers=nats://" + arguments[0], "replicas=" + arguments[1], "logging.level.root=warn")
                .run(Arrays.copyOfRange(arguments, 2, arguments.length))) {
            context.getBean(LogApp.class).serve();
        }
    }

    /** There is one log at a time, since an annotation names the stream; the name of the log is its subject. */
    @Override
    public void create(String name) throws Exception {
        if (partitioning != null) {
            provisioner.start();
            return;
        }
        StreamConfiguration stream = StreamConfiguration.builder()
                .name(STREAM)
                .subjects(name)
                .replicas(replicas)
                .build();
        for (int attempt = 1; ; attempt++) {
            try {
                management().addStream(stream);
                return;
            } catch (IOException | JetStreamApiException e) {
                if (attempt == CREATE_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(1000); // a new cluster has no leader yet
            }
        }
    }

    @Override
    public void write(String name, int count, byte[] payload) {
        Queue<CompletableFuture<PublishAck>> open = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            open.add(jetStream.publishAsync(subject(name, i), payload));
            while (!open.isEmpty() && open.element().isDone()) {
                open.remove().join();
            }
        }
        open.forEach(CompletableFuture::join);
    }

    @Override
    public void writeAndWait(String name, int index, byte[] payload) {
        jetStream.publish(subject(name, index), payload);
    }

    private String subject(String name, int index) {
        return partitioning == null ? name : keyed[index % KEYS];
    }

    @Override
    public void read(String name, int count) throws Exception {
        consume(BATCHES, count);
    }

    @Override
    public void readEach(String name, int count) throws Exception {
        consume(EACH, count);
    }

    @JetStreamListener(id = BATCHES, stream = STREAM, consumer = BATCHES, batch = true, autoStartup = "false")
    void onBatch(List<byte[]> payloads) {
        int count = 0;
        for (byte[] payload : payloads) {
            count += payload.length > 0 ? 1 : 0;
        }
        count(count);
    }

    @JetStreamListener(id = EACH, stream = STREAM, consumer = EACH, autoStartup = "false")
    void onMessage(byte[] payload) {
        count(payload.length > 0 ? 1 : 0);
    }

    /** A listener creates its consumers when it starts, so the timing begins with the first messages. */
    private void count(int messages) {
        int total = handled.addAndGet(messages);
        if (total == messages) {
            Log.beginTiming();
        }
        if (total == expected) {
            Log.endTiming();
            finished.countDown();
        }
    }

    private void consume(String listener, int count) throws Exception {
        handled.set(0);
        expected = count;
        finished = new CountDownLatch(1);
        listeners.start(listener);
        finished.await();
        while (acknowledged(listener) < count) {
            Thread.sleep(1);
        }
        listeners.stop(listener);
    }

    private long acknowledged(String consumer) throws IOException, JetStreamApiException {
        long messages = 0;
        for (String stream : streams()) {
            messages +=
                    management().getConsumerInfo(stream, consumer).getAckFloor().getStreamSequence();
        }
        return messages;
    }

    private List<String> streams() {
        return partitioning == null ? List.of(STREAM) : partitioning.streams();
    }

    @Override
    public void rewind(String name) throws Exception {
        for (String stream : streams()) {
            for (String consumer : management().getConsumerNames(stream)) {
                management().deleteConsumer(stream, consumer);
            }
        }
    }

    @Override
    public void delete(String name) throws Exception {
        for (String stream : streams()) {
            management().deleteStream(stream);
        }
    }

    private JetStreamManagement management() {
        return jetStream.execute(Connection::jetStreamManagement);
    }
}
