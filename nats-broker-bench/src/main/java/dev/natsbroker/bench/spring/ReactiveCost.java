package dev.natsbroker.bench.spring;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import dev.natsbroker.spring.reactive.ReactiveObjectBucket;
import dev.natsbroker.spring.reactive.ReactiveObjectStoreOperations;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Compares the reactive templates with the blocking ones, and measures what idle consumers, subscriptions and uploads cost. The broker is in
 * another JVM. The rounds of each comparison alternate, after some that warm up.
 */
public final class ReactiveCost {
    private static final int MESSAGES = 200_000;
    private static final int PARTITIONS = 12;
    private static final int READS = 20_000;
    private static final int CONCURRENT_READS = 1_000;
    private static final int IDLE = 1_000;
    private static final int UPLOADS = 200;
    private static final int WARM_UP_ROUNDS = 15;

    /** The listener's time from its first message to its last, which leaves out the creation of its consumer. */
    private static final BlockingQueue<Long> HANDLED = new LinkedBlockingQueue<>();

    private final ConfigurableApplicationContext application;
    private final JetStreamManagement streams;
    private final ReactiveJetStreamOperations jetStream;
    private final ReactiveKeyValueBucket<String> prices;
    private final int rounds;

    private interface Work {
        void run() throws Exception;
    }

    private ReactiveCost(ConfigurableApplicationContext application, int rounds) throws IOException {
        this.application = application;
        this.rounds = rounds;
        this.streams = application.getBean(Connection.class).jetStreamManagement();
        this.jetStream = application.getBean(ReactiveJetStreamOperations.class);
        this.prices = application.getBean(ReactiveKeyValueOperations.class).bucket("prices", String.class);
    }

    /** Measures, and prints the medians. */
    public static void main(String[] args) throws Exception {
        try (BrokerProcess broker = new BrokerProcess();
                ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
                        .properties(
                                "nats.servers=" + broker.url(),
                                "nats.startup=wait",
                                "nats.jetstream.streams.BENCH.storage=memory",
                                "nats.jetstream.streams.PARTS.storage=memory",
                                "nats.jetstream.streams.PARTS.subjects=parts.{id}",
                                "nats.jetstream.streams.PARTS.partitions=" + PARTITIONS,
                                "nats.jetstream.streams.PARTS.partition-by=id",
                                "nats.jetstream.streams.IDLE.storage=memory",
                                "nats.jetstream.key-value-buckets.prices.storage=memory",
                                "nats.jetstream.object-store-buckets.files.storage=memory",
                                "spring.main.banner-mode=off",
                                "logging.level.root=warn")
                        .run()) {
            ReactiveCost cost = new ReactiveCost(application, Medians.rounds(args));
            cost.compareConsuming();
            cost.compareReading();
            cost.measureWaiting();
        }
    }

    private void compareConsuming() throws Exception {
        Flux.range(0, MESSAGES)
                .flatMap(any -> jetStream.publish("BENCH", new byte[128]))
                .blockLast();
        compare("consume with a demand of 1,000, and a listener", () -> consume(MESSAGES, 1_000), this::listen);
        compare("consume with a demand of 256, and a listener", () -> consume(MESSAGES, 256), this::listen);
        compare("consume one at a time, and a listener", () -> consume(MESSAGES / 100, 1), this::listen);
        Flux.range(0, MESSAGES)
                .flatMap(number -> jetStream.publish("parts." + number % 1_000, new byte[128]))
                .blockLast();
        List<String> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> Partitioning.streamOf("PARTS", number))
                .toList();
        compare(
                "consume with a demand of 256, with and without 12 partitions",
                () -> consume("PARTS", partitions, MESSAGES, 256),
                () -> consume(MESSAGES, 256));
    }

    private double consume(int count, int concurrency) throws Exception {
        return consume("BENCH", List.of("BENCH"), count, concurrency);
    }

    private double consume(String stream, List<String> parts, int count, int concurrency) throws Exception {
        for (String part : parts) {
            addConsumer(part, "flux");
        }
        double rate = perSecond(
                count,
                () -> jetStream
                        .consume(stream, "flux", byte[].class)
                        .take(count)
                        .doOnNext(ReactiveDelivery::value)
                        .flatMap(ReactiveDelivery::ack, concurrency)
                        .blockLast());
        for (String part : parts) {
            streams.deleteConsumer(part, "flux");
        }
        return rate;
    }

    private double listen() throws Exception {
        NatsListenerEndpointRegistry listeners = application.getBean(NatsListenerEndpointRegistry.class);
        listeners.start("bench");
        long nanos = HANDLED.take();
        listeners.stop("bench");
        streams.deleteConsumer("BENCH", "listener");
        return MESSAGES * 1e9 / nanos;
    }

    private void compareReading() throws Exception {
        KeyValueBucket<String> blocking =
                application.getBean(KeyValueOperations.class).bucket("prices", String.class);
        blocking.put("tea", "350");
        List<Callable<Object>> reads = Collections.nCopies(READS, () -> Objects.requireNonNull(blocking.get("tea")));
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_READS);
        compare(
                "1,000 concurrent reads, reactive and blocking",
                () -> perSecond(
                        READS,
                        () -> Flux.range(0, READS)
                                .flatMap(any -> prices.get("tea"), CONCURRENT_READS)
                                .blockLast()),
                () -> perSecond(READS, () -> threads.invokeAll(reads)));
        threads.shutdown();
    }

    private void measureWaiting() throws Exception {
        for (int i = 0; i < IDLE; i++) {
            addConsumer("IDLE", "c" + i);
        }
        readLatency();
        report("alone");
        ReactiveNatsOperations nats = application.getBean(ReactiveNatsOperations.class);
        ReactiveObjectBucket files =
                application.getBean(ReactiveObjectStoreOperations.class).bucket("files");
        Flux<DataBuffer> stalled = Flux.<DataBuffer>never()
                .startWith(Mono.fromSupplier(() -> DefaultDataBufferFactory.sharedInstance.wrap(new byte[200_000])));
        Disposable.Composite waiting = Disposables.composite();
        for (int i = 0; i < IDLE; i++) {
            waiting.add(jetStream.consume("IDLE", "c" + i, String.class).subscribe());
            waiting.add(nats.subscribe("browser." + i, String.class).subscribe());
        }
        for (int i = 0; i < UPLOADS; i++) {
            waiting.add(files.put("upload" + i, stalled).subscribe());
        }
        report("while they start");
        report("beside 1,000 consumers, 1,000 subscriptions and 200 uploads");
        waiting.dispose();
        while (streams.getStreamInfo("OBJ_files").getStreamState().getMsgCount() > 0) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private void report(String situation) {
        ManagementFactory.getThreadMXBean().resetPeakThreadCount();
        long p99 = readLatency();
        System.out.printf(
                "%-62s p99 of a read %,d us, at most %d platform threads%n",
                situation, p99 / 1_000, ManagementFactory.getThreadMXBean().getPeakThreadCount());
    }

    /** The p99 of a read each millisecond, for long enough that all idle consumers renew their requests. */
    private long readLatency() {
        long[] nanos = new long[6_000];
        for (int i = 0; i < nanos.length; i++) {
            LockSupport.parkNanos(1_000_000);
            long start = System.nanoTime();
            prices.get("tea").block();
            nanos[i] = System.nanoTime() - start;
        }
        Arrays.sort(nanos);
        return nanos[nanos.length * 99 / 100];
    }

    private void addConsumer(String stream, String name) throws Exception {
        streams.addOrUpdateConsumer(
                stream, ConsumerConfiguration.builder().durable(name).build());
    }

    private void compare(String title, Callable<Double> reactive, Callable<Double> blocking) throws Exception {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            reactive.call();
            blocking.call();
        }
        Medians ofReactive = new Medians();
        Medians ofBlocking = new Medians();
        for (int round = 0; round < rounds; round++) {
            ofReactive.addRate(reactive);
            ofBlocking.addRate(blocking);
        }
        System.out.printf(
                "%-62s %,.0f and %,.0f a second: %.2f%n",
                title, ofReactive.median(), ofBlocking.median(), ofReactive.median() / ofBlocking.median());
    }

    private static double perSecond(int count, Work work) throws Exception {
        long start = System.nanoTime();
        work.run();
        return count * 1e9 / (System.nanoTime() - start);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        private long count;
        private long startNanos;

        @JetStreamListener(id = "bench", stream = "BENCH", consumer = "listener", autoStartup = "false")
        void on(byte[] payload) {
            if (count++ % MESSAGES == 0) {
                startNanos = System.nanoTime();
            } else if (count % MESSAGES == 0) {
                HANDLED.add(System.nanoTime() - startNanos);
            }
        }
    }
}
