package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Callbacks run on virtual threads, which are not preempted: those that compute hold all carriers. */
@Tag("full")
@SuppressWarnings({"try", "FutureReturnValueIgnored"})
class BusyCarriersTest {
    private static final int CARRIERS = Runtime.getRuntime().availableProcessors();
    private static final int BLOCKED = 2_000;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final NatsConnectionFactory connections = nats.connectionFactory();
    private final PayloadConverters converters = new PayloadConverters();
    private final NatsTemplate core = new NatsTemplate(connections, converters);
    private final JetStreamTemplate jetStream = new JetStreamTemplate(connections, converters);
    private final ReactiveJetStreamTemplate reactive =
            new ReactiveJetStreamTemplate(jetStream, connections, converters);
    private final KeyValueTemplate keyValue = new KeyValueTemplate(connections, converters);
    private final ReactiveKeyValueBucket<String> values =
            new ReactiveKeyValueTemplate(keyValue).bucket("values", String.class);
    private final Connection responder = nats.connect();
    private final Semaphore gate = new Semaphore(0);
    private final AtomicInteger computing = new AtomicInteger();
    private volatile boolean hasEnded;

    @BeforeEach
    void createStreams() throws Exception {
        for (String name : List.of("in", "out")) {
            streams()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .storageType(StorageType.Memory)
                            .build());
        }
        keyValue.createOrUpdate(KeyValueConfiguration.builder("values")
                .storageType(StorageType.Memory)
                .build());
        responder
                .createDispatcher(request -> responder.publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        responder.subscribe("silent");
        responder.flush(LIMIT);
    }

    @AfterEach
    void end() throws Exception {
        hasEnded = true;
        gate.release(BLOCKED);
        await().until(() -> computing.get() == 0);
        responder.close();
        for (String stream : streams().getStreamNames()) {
            streams().deleteStream(stream);
        }
    }

    private void occupyCarriers() {
        await().pollInSameThread().until(() -> {
            core.requestAsync("echo", "text", String.class).thenRun(this::computeIfVirtual);
            return computing.get() == CARRIERS;
        });
    }

    private void computeIfVirtual() {
        if (Thread.currentThread().isVirtual()) {
            computing.incrementAndGet();
            while (!hasEnded) {
                Thread.onSpinWait();
            }
            computing.decrementAndGet();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"publishAsync", "requestAsync", "reactive"})
    void shouldLetThousandsOfCallbacksBlockAtOnce(String kind) {
        Supplier<CompletableFuture<?>> call = () -> switch (kind) {
            case "publishAsync" -> jetStream.publishAsync("out", "text");
            case "requestAsync" -> core.requestAsync("echo", "text", String.class);
            default -> reactive.publish("out", "text").toFuture();
        };
        Thread caller = Thread.currentThread();
        AtomicInteger onVirtualThreads = new AtomicInteger();
        Runnable block = () -> {
            if (!Thread.currentThread().equals(caller)) {
                onVirtualThreads.addAndGet(Thread.currentThread().isVirtual() ? 1 : 0);
                gate.acquireUninterruptibly();
            }
        };

        await().pollInSameThread().until(() -> {
            for (int missing = BLOCKED - gate.getQueueLength(); missing > 0; missing--) {
                call.get().thenRun(block);
            }
            return gate.getQueueLength() >= BLOCKED;
        });

        try {
            assertThat(call.get()).succeedsWithin(LIMIT);
            assertThat(onVirtualThreads).hasPositiveValue();
        } finally {
            gate.release(Integer.MAX_VALUE / 2);
        }
    }

    /** On a virtual thread, a subscriber with a backlog would hold its carrier until that ends. */
    @ParameterizedTest
    @ValueSource(strings = {"subscribe", "watch", "download"})
    void shouldSignalManyValuesOnPlatformThreads(String kind) {
        ObjectStoreTemplate stores = new ObjectStoreTemplate(connections);
        stores.createOrUpdate(ObjectStoreConfiguration.builder("files")
                .storageType(StorageType.Memory)
                .build());
        stores.bucket("files").put("file", new byte[1]);
        values.put("key", "text").block(LIMIT);
        Flux<?> source = switch (kind) {
            case "subscribe" -> new ReactiveNatsTemplate(core, connections, converters).subscribe("news", String.class);
            case "watch" -> values.watch(List.of("key"));
            default -> new ReactiveObjectStoreTemplate(stores).bucket("files").get("file");
        };

        CompletableFuture<Thread> thread =
                source.map(value -> Thread.currentThread()).next().toFuture();
        await().until(() -> {
            core.publish("news", "text");
            return thread.isDone();
        });

        assertThat(thread.join().isVirtual()).isFalse();
    }

    @Test
    void shouldEndCallsWhileCallbacksCompute() {
        occupyCarriers();

        assertThat(jetStream.publish("out", "text").getSeqno()).isEqualTo(1);
        assertThat(core.request("echo", "text", String.class)).isEqualTo("text");
        assertThat(jetStream.publishAsync("out", "text")).succeedsWithin(LIMIT);
        assertThat(core.requestAsync("echo", "text", String.class)).succeedsWithin(LIMIT);
        assertThat(reactive.publish("out", "text").block(LIMIT)).isNotNull();
        assertThat(values.put("a", "text").then(values.get("a")).block(LIMIT)).isEqualTo("text");
        assertThat(values.watch(List.of("a")).blockFirst(LIMIT)).isNotNull();
        assertThatThrownBy(core.to("silent").timeout(Duration.ofMillis(20)).requestAsync(String.class)::join)
                .hasCauseInstanceOf(NatsTimeoutException.class);
    }

    @Test
    void shouldEndAWriteThatWasWaitingWhenCallbacksBeganToCompute() {
        CompletableFuture<?> written = values.update("a", none -> {
                    gate.acquireUninterruptibly();
                    return "text";
                })
                .toFuture();

        occupyCarriersAndOpenGate();

        assertThat(written).succeedsWithin(LIMIT);
    }

    @Test
    void shouldAcknowledgeForASubscriberThatWasWaitingWhenCallbacksBeganToCompute() throws Exception {
        streams()
                .createConsumer(
                        "in", ConsumerConfiguration.builder().durable("c").build());
        jetStream.publish("in", "text");
        reactive.consume("in", "c", String.class)
                .take(1)
                .doOnNext(delivery -> gate.acquireUninterruptibly())
                .concatMap(delivery -> delivery.ackConfirmed(LIMIT))
                .subscribe();

        occupyCarriersAndOpenGate();

        awaitAcknowledged();
    }

    @ParameterizedTest
    @ValueSource(strings = {"publishAsync", "join", "subscribe", "block"})
    void shouldAcknowledgeAfterAListenersPublishWhileCallbacksCompute(String kind) {
        try (ListenerContext context = listen(text -> {
            switch (kind) {
                case "publishAsync" -> jetStream.publishAsync("out", text);
                case "join" -> jetStream.publishAsync("out", text).join();
                case "subscribe" -> reactive.publish("out", text).subscribe();
                default -> reactive.publish("out", text).block();
            }
        })) {
            occupyCarriers();

            jetStream.publish("in", "text");

            awaitAcknowledged();
        }
    }

    @Test
    void shouldAcknowledgeAfterACallbackThatWasWaitingWhenOthersBeganToCompute() {
        try (ListenerContext context =
                listen(text -> jetStream.publishAsync("out", text).thenRun(gate::acquireUninterruptibly))) {
            jetStream.publish("in", "text");

            occupyCarriersAndOpenGate();

            awaitAcknowledged();
        }
    }

    @Test
    void shouldAcknowledgeAfterAReactivePublishOnAPlatformThread() {
        CompletableFuture<Thread> settling = new CompletableFuture<>();
        try (ListenerContext context = listen(text -> {
            Objects.requireNonNull(CallPublishes.ofThisThread())
                    .whenFinished(() -> settling.complete(Thread.currentThread()));
            reactive.publish("out", text).subscribe();
        })) {
            jetStream.publish("in", "text");

            assertThat(settling).succeedsWithin(LIMIT).returns(false, Thread::isVirtual);
        }
    }

    private void occupyCarriersAndOpenGate() {
        await().until(gate::hasQueuedThreads);
        occupyCarriers();
        gate.release();
    }

    private ListenerContext listen(Consumer<String> method) {
        return ListenerContext.start(
                nats, Map.of(), beans -> beans.registerBean(Listener.class, () -> new Listener(method)));
    }

    private static void awaitAcknowledged() {
        await().until(() -> streams().getConsumerInfo("in", "c"), info -> isSettled(info));
    }

    private static boolean isSettled(ConsumerInfo info) {
        return info.getAckFloor().getStreamSequence() == 1
                && info.getDelivered().getConsumerSequence() == 1;
    }

    private static JetStreamManagement streams() throws Exception {
        return nats.client().jetStreamManagement();
    }

    record Listener(Consumer<String> method) {
        @JetStreamListener(stream = "in", consumer = "c")
        void on(String text) {
            method.accept(text);
        }
    }
}
