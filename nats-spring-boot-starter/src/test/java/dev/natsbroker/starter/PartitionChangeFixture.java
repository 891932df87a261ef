package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.StreamMessageSpec;
import io.nats.client.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Instances that declare a stream with different counts, where 0 stands for no partitions. Messages are numbered, and have eight keys. */
abstract class PartitionChangeFixture {
    static final int KEYS = 8;
    private static final AtomicInteger NAMES = new AtomicInteger();

    final String name = "GROWN" + NAMES.incrementAndGet();
    final String root = name.toLowerCase(Locale.ROOT);
    final Queue<Integer> handled = new ConcurrentLinkedQueue<>();
    final AtomicInteger published = new AtomicInteger();
    private final List<ConfigurableApplicationContext> instances = new CopyOnWriteArrayList<>();

    record Billing(Queue<Integer> handled) {
        @JetStreamListener(
                id = "billing",
                stream = "${name}",
                consumer = "${consumer:billing}",
                orderBy = "${order:key}",
                autoStartup = "${listens:true}")
        void bill(String number) {
            handled.add(Integer.valueOf(number));
        }
    }

    abstract TestPropertyValues server();

    ConfigurableApplicationContext start(int count, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        String stream = "nats.jetstream.streams." + name + ".";
        server().and(
                        "name=" + name,
                        "nats.jetstream.provision=update",
                        "nats.jetstream.provision-timeout=60s",
                        "nats.jetstream.publish-timeout=60s",
                        stream + "subjects=" + root + ".>",
                        stream + "storage=memory")
                .and(count == 0 ? Stream.empty() : Stream.of(stream + "partitions=" + count))
                .and(Stream.of(properties)
                        .map(each -> each.replaceFirst("^stream\\.", stream)
                                .replaceFirst("^listener\\.", "nats.jetstream.listeners.billing.")))
                .applyTo(context);
        context.registerBean(Billing.class, () -> new Billing(handled));
        context.register(NatsAutoConfiguration.class);
        context.refresh();
        instances.add(context);
        return context;
    }

    StreamMessageSpec message(ConfigurableApplicationContext instance, int number) {
        return instance.getBean(JetStreamOperations.class)
                .to(root + ".placed")
                .key("k" + number % KEYS)
                .payload(Integer.toString(number));
    }

    /** Three messages of each key. */
    CompletableFuture<?> publish(ConfigurableApplicationContext instance) {
        return CompletableFuture.allOf(IntStream.range(0, 3 * KEYS)
                .mapToObj(i -> message(instance, published.incrementAndGet()).publishAsync())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Starts two instances at once, while an old one publishes. */
    void changeUnderTraffic(ConfigurableApplicationContext old, int count, String... properties) {
        Runnable start = () -> start(count, properties);
        CompletableFuture<?> started = CompletableFuture.allOf(
                CompletableFuture.runAsync(start, NatsScheduler.system()),
                CompletableFuture.runAsync(start, NatsScheduler.system()));
        await().until(() -> {
            publish(old).join();
            message(old, published.incrementAndGet()).publish();
            return started.isDone();
        });
        started.join();
        publish(old).join();
    }

    static Connection connectionOf(ConfigurableApplicationContext instance) {
        return instance.getBean(NatsConnectionFactory.class).getConnection();
    }

    void assertHandledOnceAndInOrder() {
        await().until(handled::size, size -> size >= published.get());
        assertThat(handled).hasSize(published.get()).doesNotHaveDuplicates();
        handled.stream()
                .collect(Collectors.groupingBy(number -> number % KEYS))
                .values()
                .forEach(numbers -> assertThat(numbers).isSorted());
    }

    @AfterEach
    void stopAll() {
        instances.forEach(ConfigurableApplicationContext::close);
    }
}
