package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.ConnectionCallback;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import dev.natsbroker.spring.reactive.ReactiveObjectBucket;
import dev.natsbroker.spring.reactive.ReactiveObjectStoreOperations;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** An application for each test, whose publishers are subscribed to on non-blocking threads, as in WebFlux. */
abstract class ReactiveFixture {
    static final int CHUNK = 128 * 1024;

    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final Disposable.Composite subscriptions = Disposables.composite();
    ReactiveNatsOperations nats;
    ReactiveJetStreamOperations jetStream;
    ReactiveKeyValueBucket<Integer> numbers;
    ReactiveObjectBucket files;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    /** With a server for each test. */
    abstract static class OwnServer extends ReactiveFixture {
        final TestServer server = TestServer.startOwn();

        @Override
        String url() {
            return server.url();
        }

        void stopServer() {
            server.stop();
            await().until(() ->
                    context.getBean(NatsConnectionFactory.class).getStatus() != Connection.Status.CONNECTED);
        }

        @Override
        @AfterEach
        void close() {
            super.close();
            server.close();
        }
    }

    record Received<T>(Queue<T> items, CompletableFuture<Boolean> end, Disposable subscription) {
        Queue<T> awaitCount(int count) {
            await().until(() -> items.size() >= count || end.getNow(false));
            return items;
        }

        Throwable awaitFailure() {
            return assertThat(end)
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .havingCause()
                    .actual();
        }
    }

    abstract String url();

    void start(String... properties) {
        TestPropertyValues.of(Wait.PROPERTIES)
                .and(
                        "nats.servers=" + url(),
                        "nats.reconnect.delay=20ms",
                        "spring.lifecycle.timeout-per-shutdown-phase=1s",
                        "nats.jetstream.streams.ORDERS.subjects=orders.*",
                        "nats.jetstream.streams.ORDERS.consumers.billing.ack-wait=1h",
                        "nats.jetstream.key-value-buckets.numbers.history=1",
                        "nats.jetstream.object-store-buckets.files.description=Files")
                .and(properties)
                .applyTo(context);
        context.register(Application.class);
        context.refresh();
        nats = context.getBean(ReactiveNatsOperations.class);
        jetStream = context.getBean(ReactiveJetStreamOperations.class);
        numbers = context.getBean(ReactiveKeyValueOperations.class).bucket("numbers", Integer.class);
        files = context.getBean(ReactiveObjectStoreOperations.class).bucket("files");
    }

    @AfterEach
    void close() {
        subscriptions.dispose();
        context.close();
    }

    static void onEventLoop(Runnable action) {
        Mono.fromRunnable(action).subscribeOn(Schedulers.single()).block(LIMIT);
    }

    <T> Received<T> subscribe(Publisher<T> publisher) {
        Queue<T> items = new ConcurrentLinkedQueue<>();
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        Disposable.Swap subscription = Disposables.swap();
        onEventLoop(() -> subscription.update(
                Flux.from(publisher).subscribe(items::add, end::completeExceptionally, () -> end.complete(true))));
        Disposable cancel = () -> onEventLoop(subscription::dispose);
        subscriptions.add(cancel);
        return new Received<>(items, end, cancel);
    }

    static <T> List<T> all(Publisher<T> publisher) {
        return Objects.requireNonNull(Flux.from(publisher)
                .subscribeOn(Schedulers.single())
                .collectList()
                .block(LIMIT));
    }

    static List<Integer> range(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    static DataBuffer buffer(int size) {
        return DefaultDataBufferFactory.sharedInstance.wrap(new byte[size]);
    }

    void publish(int from, int count) {
        all(Flux.range(from, count).flatMap(n -> jetStream.publish("orders." + n, n)));
    }

    Flux<ReactiveDelivery<Integer>> deliveries() {
        return jetStream.consume("ORDERS", "billing", Integer.class);
    }

    Flux<Integer> acknowledged() {
        return deliveries().concatMap(delivery -> delivery.ackConfirmed(LIMIT).thenReturn(delivery.value()));
    }

    Flux<Integer> watched() {
        return numbers.watch(List.of(">")).mapNotNull(BucketEntry::value);
    }

    <T> T execute(ConnectionCallback<T> action) {
        return context.getBean(NatsOperations.class).execute(action);
    }

    ConsumerInfo billing() {
        return execute(connection -> connection.jetStreamManagement().getConsumerInfo("ORDERS", "billing"));
    }

    void awaitMessagesOfFiles(long count) {
        await().until(
                        () -> execute(connection ->
                                        connection.jetStreamManagement().getStreamInfo("OBJ_files"))
                                .getStreamState()
                                .getMsgCount(),
                        stored -> stored == count);
    }
}
