package dev.natsbroker.bench.spring;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxRelay;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The rate of the outbox's relay beside that of PostgreSQL's commits, and the time from a commit to a listener, with two instances. */
final class OutboxThroughput {
    private static final int THREADS = 8;
    private static final int KEYS = 1000;
    private static final Duration LOAD = Duration.ofSeconds(2);
    private static final int BACKLOG = 20_000;
    private static final int LATENCY_SAMPLES = 200;
    private static final byte[] PAYLOAD = new byte[128];

    private record Instance(
            JdbcTemplate jdbc,
            TransactionTemplate transaction,
            TransactionalPublisher publisher,
            JdbcOutbox outbox,
            OutboxRelay relay) {
        Instance(ConfigurableApplicationContext context) {
            this(
                    context.getBean(JdbcTemplate.class),
                    context.getBean(TransactionTemplate.class),
                    context.getBean(TransactionalPublisher.class),
                    context.getBean(JdbcOutbox.class),
                    context.getBean(OutboxRelay.class));
        }

        void commit(Runnable work) {
            transaction.executeWithoutResult(status -> work.run());
        }

        void publish(int key) {
            publisher.publishInOrder(Integer.toString(key), "load", PAYLOAD);
        }
    }

    static final class Arrivals {
        private final BlockingQueue<Long> times = new LinkedBlockingQueue<>();

        @JetStreamListener(stream = "TIMED", consumer = "timed")
        void on() {
            times.add(System.nanoTime());
        }
    }

    private final List<Instance> instances;
    private final Arrivals arrivals;

    private OutboxThroughput(List<Instance> instances, Arrivals arrivals) {
        this.instances = instances;
        this.arrivals = arrivals;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Path program = Postgres.installed().orElseThrow(() -> new IOException("PostgreSQL is not installed"));
        try (Postgres postgres = new Postgres(program);
                BrokerProcess broker = new BrokerProcess()) {
            postgres.start();
            try (ConfigurableApplicationContext first = OutboxService.of(broker.url(), postgres.url(), Arrivals.class)
                            .properties(
                                    "nats.jetstream.streams.LOAD.subjects=load",
                                    "nats.jetstream.streams.TIMED.subjects=timed")
                            .run();
                    ConfigurableApplicationContext second =
                            OutboxService.of(broker.url(), postgres.url()).run()) {
                new OutboxThroughput(List.of(new Instance(first), new Instance(second)), first.getBean(Arrivals.class))
                        .report(Medians.rounds(args));
            }
        }
    }

    private Instance instance(int number) {
        return instances.get(number % instances.size());
    }

    private void report(int rounds) throws InterruptedException {
        instance(0).jdbc().execute("CREATE TABLE plain (id BIGSERIAL PRIMARY KEY, payload BYTEA)");
        System.out.println("warm-up: " + round());
        Map<String, Medians> figures = new LinkedHashMap<>();
        for (int i = 1; i <= rounds; i++) {
            Map<String, Double> round = round();
            System.out.println("round " + i + ": " + round);
            round.forEach((name, value) ->
                    figures.computeIfAbsent(name, first -> new Medians()).add(value));
        }
        figures.forEach((name, values) -> System.out.printf("%-50s %10.1f%n", name, values.median()));
    }

    private Map<String, Double> round() throws InterruptedException {
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put(
                "commits/s without the outbox",
                commitRate(i -> instance(i)
                        .commit(() -> instance(i).jdbc().update("INSERT INTO plain (payload) VALUES (?)", PAYLOAD))));
        for (int keys : List.of(KEYS, 1)) {
            figures.put(
                    "commits/s with the outbox, keys: " + keys,
                    commitRate(i -> instance(i).commit(() -> instance(i).publish(i % keys))));
            figures.put("ms until the rest is published, keys: " + keys, secondsUntilEmpty() * 1000);
        }
        figures.put("rows/s from a backlog, keys: " + KEYS, relayRate(BACKLOG, KEYS));
        figures.put("rows/s from a backlog, keys: 1", relayRate(BACKLOG, 1));
        figures.put("median ms from commit to listener", latency());
        return figures;
    }

    private static double commitRate(IntConsumer transaction) {
        AtomicInteger count = new AtomicInteger();
        long start = System.nanoTime();
        Runnable load = () -> {
            while (System.nanoTime() - start < LOAD.toNanos()) {
                transaction.accept(count.getAndIncrement());
            }
        };
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        while (threads.size() < THREADS) {
            threads.add(CompletableFuture.runAsync(load, task -> new Thread(task).start()));
        }
        threads.forEach(CompletableFuture::join);
        return count.get() / secondsSince(start);
    }

    private double relayRate(int rows, int keys) throws InterruptedException {
        instances.forEach(instance -> instance.relay().stop());
        instance(0).commit(() -> {
            for (int i = 0; i < rows; i++) {
                instance(0).publish(i % keys);
            }
        });
        instances.forEach(instance -> instance.relay().start());
        return rows / secondsUntilEmpty();
    }

    private double secondsUntilEmpty() throws InterruptedException {
        long start = System.nanoTime();
        while (instance(0).outbox().backlog().waiting().count() > 0) {
            Thread.sleep(20);
        }
        return secondsSince(start);
    }

    /** Includes the commit itself. The instances take turns, and the relays are idle before each message. */
    private double latency() throws InterruptedException {
        Medians millis = new Medians();
        long[] beforeCommit = new long[1];
        for (int i = 0; i < LATENCY_SAMPLES; i++) {
            Instance sender = instance(i);
            sender.commit(() -> {
                sender.publisher().publish("timed", PAYLOAD);
                beforeCommit[0] = System.nanoTime();
            });
            millis.add((arrivals.times.take() - beforeCommit[0]) / 1e6);
            Thread.sleep(10);
        }
        return millis.median();
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }
}
