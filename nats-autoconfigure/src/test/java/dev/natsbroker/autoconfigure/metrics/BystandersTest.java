package dev.natsbroker.autoconfigure.metrics;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.ConnectionSettings;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.StartupMode;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.listener.CoreListenerContainer;
import dev.natsbroker.spring.listener.CoreListenerOptions;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.ListenerState;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.JetStreamMessageHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.listener.jetstream.source.ConnectionBudget;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxDatabase;
import dev.natsbroker.spring.outbox.OutboxRelay;
import dev.natsbroker.spring.outbox.RelaySettings;
import dev.natsbroker.spring.outbox.TraceScope;
import dev.natsbroker.spring.reactive.ReactiveJetStreamTemplate;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueTemplate;
import dev.natsbroker.spring.reactive.ReactiveNatsTemplate;
import dev.natsbroker.spring.reactive.ReactiveObjectBucket;
import dev.natsbroker.spring.reactive.ReactiveObjectStoreTemplate;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.ObjectStoreOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import org.springframework.context.Lifecycle;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.json.JsonMapper;

/** One party uses up a limit of the starter, and is frozen or trickles. A healthy one does its ordinary work on the same connection. */
@Tag("full")
class BystandersTest {
    private static final byte[] LARGE = new byte[800_000];
    private static final String FAR = "far.API.";

    /** Shorter than the client's timeouts, which would free the slow party's turns. */
    private static final Duration PATIENCE = LIMIT.dividedBy(2);

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final PayloadConverters converters = new PayloadConverters(new JacksonConverter(JsonMapper.shared()));
    private final DefaultNatsConnectionFactory connections = new DefaultNatsConnectionFactory(
            "default", nats::options, new ConnectionSettings(StartupMode.BACKGROUND, LIMIT, Wait.BRIEF, Wait.BRIEF));
    private final KeyValueTemplate keyValue = new KeyValueTemplate(connections, converters);
    private final ObjectStoreTemplate stores = new ObjectStoreTemplate(connections);
    private final NatsTemplate core = new NatsTemplate(connections, converters);
    private final JetStreamTemplate jetStream = new JetStreamTemplate(connections, converters);
    private final ReactiveJetStreamTemplate reactiveJetStream = new ReactiveJetStreamTemplate(connections, converters);
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Disposable.Composite running = Disposables.composite();
    private final Connection far = nats.connect();

    /** The next steps of the slow party. */
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

    /** Those that may block a thread, and so have to end with the test. */
    private final Queue<CompletableFuture<Boolean>> steps = new ConcurrentLinkedQueue<>();

    private final List<Lifecycle> started = new CopyOnWriteArrayList<>();
    private @Nullable TransactionalPublisher outbox;
    private @Nullable EmbeddedDatabase database;

    private enum Limit {
        VALUE_READS,
        LISTING_STARTS,
        WATCH_WINDOWS,
        CHUNK_PULLS,
        CONSUMERS_OF_A_STREAM,
        CONSUMER_PULLS,
        THREADS_FOR_LISTINGS,
        THREADS_FOR_RESULTS,
        THREADS_FOR_REPLIES,
        THREADS_FOR_SUBSCRIBERS,
        THREADS_FOR_WRITES,
        PENDING_PUBLISHES,
        HANDLER_SLOTS,
        LISTENER_PULLS,
        TURNS_FOR_PULLS,
        OUTBOX_WITH_A_SLOW_SUBJECT,
        OUTBOX_WITH_A_FULL_STREAM
    }

    static Stream<Arguments> rows() {
        return Stream.of(Limit.values())
                .flatMap(limit -> Stream.of(Arguments.of(limit, false), Arguments.of(limit, true)));
    }

    @BeforeEach
    void createStreams() throws Exception {
        connections.start();
        new NatsConnectionMeters(List.of(connections)).bindTo(meters);
        for (String name : List.of("healthy", "slow")) {
            keyValue.createOrUpdate(KeyValueConfiguration.builder(name)
                    .storageType(StorageType.Memory)
                    .maxHistoryPerKey(10)
                    .build());
            stores.createOrUpdate(ObjectStoreConfiguration.builder(name)
                    .storageType(StorageType.Memory)
                    .build());
            streams()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .subjects(name)
                            .storageType(StorageType.Memory)
                            .build());
            for (int n = 0; n < 5; n++) {
                keyValue.bucket(name, byte[].class).put("a", LARGE);
                jetStream.publish(name, LARGE);
            }
            stores.bucket(name).put("a", new byte[3_000_000]);
        }
        streams()
                .createConsumer(
                        "healthy", ConsumerConfiguration.builder().durable("c").build());
        far.createDispatcher(request -> far.publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        far.flush(LIMIT);
    }

    @AfterEach
    void deleteStreams() throws Exception {
        running.dispose();
        steps.forEach(step -> step.complete(true));
        started.forEach(Lifecycle::stop);
        connections.destroy();
        far.close();
        if (database != null) {
            database.shutdown();
        }
        for (String stream : streams().getStreamNames()) {
            streams().deleteStream(stream);
        }
    }

    @ParameterizedTest(name = "{0}, trickling: {1}")
    @MethodSource("rows")
    void shouldServeAHealthyPartyBesideASlowOne(Limit limit, boolean isTrickling) throws Exception {
        BooleanSupplier isShown = useUp(limit);
        await().until(isShown::getAsBoolean);
        if (isTrickling) {
            AtomicInteger made = new AtomicInteger();
            running.add(Flux.interval(Duration.ofMillis(100))
                    .mapNotNull(tick -> held.poll())
                    .subscribe(step -> {
                        step.run();
                        made.incrementAndGet();
                    }));
            await().until(() -> made.get() > 1);
        }

        Mono.fromCallable(() -> work(limit, isTrickling))
                .subscribeOn(Schedulers.boundedElastic())
                .block(PATIENCE);

        assertThat(connections.getConnection().getStatistics().getReconnects()).isZero();
    }

    /** Starts the slow party, and returns the meter that shows it. A party that uses up nothing shared only has to be waiting. */
    private BooleanSupplier useUp(Limit limit) throws Exception {
        return switch (limit) {
            case VALUE_READS -> {
                ReactiveKeyValueBucket<byte[]> values = farValues("DIRECT.GET");
                start(1_000, () -> values.get("a"));
                yield waiting("reads");
            }
            case LISTING_STARTS -> {
                ReactiveKeyValueBucket<byte[]> values = farValues("CONSUMER.CREATE");
                start(18, () -> values.history("a"));
                yield waiting("listings");
            }
            case WATCH_WINDOWS -> {
                for (int n = 0; n < 300; n++) {
                    keyValue.bucket("slow", byte[].class).put("k" + n, new byte[20_000]);
                }
                start(10, () -> values("slow").watch(List.of(">")).concatMap(entry -> step()));
                yield () -> !held.isEmpty();
            }
            case CHUNK_PULLS -> {
                relayHolding("CONSUMER.MSG.NEXT");
                ReactiveObjectBucket files = new ReactiveObjectStoreTemplate(new ObjectStoreTemplate(
                                connections,
                                ObjectStoreOptions.builder().jsPrefix(FAR).build()))
                        .bucket("slow");
                start(18, () -> files.get("a"));
                yield waiting("reads");
            }
            case CONSUMERS_OF_A_STREAM -> {
                streams()
                        .updateStream(StreamConfiguration.builder(
                                        streams().getStreamInfo("OBJ_slow").getConfiguration())
                                .maxConsumers(2)
                                .build());
                start(10, () -> files("slow").get("a").concatMap(piece -> step()));
                yield waiting("consumers");
            }
            case CONSUMER_PULLS -> {
                for (int n = 0; n < 10; n++) {
                    String name = "c" + n;
                    streams()
                            .createConsumer(
                                    "slow",
                                    ConsumerConfiguration.builder()
                                            .durable(name)
                                            .build());
                    start(
                            1,
                            () -> reactiveJetStream
                                    .consume("slow", name, byte[].class)
                                    .concatMap(delivery -> step()));
                }
                yield () -> held.size() == 10;
            }
            case THREADS_FOR_LISTINGS -> {
                ReactiveKeyValueBucket<byte[]> values = farValues("CONSUMER.CREATE");
                start(5_000, values::keys);
                yield this::tasksWait;
            }
            case THREADS_FOR_RESULTS -> {
                keyValue.bucket("slow", byte[].class).put("b", new byte[1]);
                start(400, () -> values("slow").get("b").doOnNext(value -> blockForAStep()));
                yield () -> held.size() == 400;
            }
            case THREADS_FOR_REPLIES -> {
                for (int n = 0; n < 100; n++) {
                    core.requestAsync("echo", "text", String.class).thenRun(this::blockUnlessCaller);
                }
                yield () -> !held.isEmpty();
            }
            case THREADS_FOR_SUBSCRIBERS -> {
                start(
                        100,
                        () -> new ReactiveNatsTemplate(core, connections, converters)
                                .subscribe("news", byte[].class)
                                .doOnNext(message -> blockForAStep()));
                yield () -> {
                    far.publish("news", new byte[1]);
                    return held.size() == 100;
                };
            }
            case PENDING_PUBLISHES -> {
                far.createDispatcher(publish -> held.add(() -> {})).subscribe("lost");
                far.flush(LIMIT);
                start(1_000, () -> reactiveJetStream.publish("lost", "text"));
                yield () -> !held.isEmpty();
            }
            case THREADS_FOR_WRITES -> {
                ReactiveKeyValueBucket<byte[]> values = farValues("$KV");
                start(2_000, () -> values.put("b", new byte[1]));
                yield () -> !held.isEmpty() && tasksWait();
            }
            case HANDLER_SLOTS -> {
                List<NatsListenerContainer> slow =
                        List.of(subscribe("jobs", 1, this::blockForAStep), subscribe("jobs", 4, this::blockForAStep));
                for (int n = 0; n < 1_000; n++) {
                    core.publish("jobs", "text");
                }
                yield () -> slow.stream()
                                .mapToLong(each -> each.getSnapshot().inFlight())
                                .sum()
                        == 5;
            }
            case LISTENER_PULLS -> {
                List<NatsListenerContainer> slow = IntStream.range(0, 10)
                        .mapToObj(n -> listen("slow", "c" + n, JetStreamOptions.defaultOptions(), this::blockForAStep))
                        .toList();
                yield () -> slow.stream().allMatch(each -> each.getSnapshot().inFlight() > 0);
            }
            case TURNS_FOR_PULLS -> {
                relayHolding(request ->
                        new String(request.getData(), UTF_8).contains("\"max_bytes\":" + ConnectionBudget.TURN_BYTES));
                for (int n = 0; n < 6; n++) {
                    listen(
                            "slow",
                            "c" + n,
                            JetStreamOptions.builder().prefix(FAR).build(),
                            () -> {});
                }
                yield waiting("pulls");
            }
            case OUTBOX_WITH_A_SLOW_SUBJECT -> {
                byte[] ack = "{\"stream\":\"far\",\"seq\":1}".getBytes(UTF_8);
                far.createDispatcher(row -> held.add(() -> far.publish(row.getReplyTo(), ack)))
                        .subscribe("lost");
                far.flush(LIMIT);
                BooleanSupplier rowsWait = fillOutbox("lost");
                yield () -> !held.isEmpty() && rowsWait.getAsBoolean();
            }
            case OUTBOX_WITH_A_FULL_STREAM -> {
                streams()
                        .addStream(StreamConfiguration.builder()
                                .name("full")
                                .storageType(StorageType.Memory)
                                .maxMessages(1)
                                .discardPolicy(DiscardPolicy.New)
                                .build());
                for (int n = 0; n < 100; n++) {
                    held.add(() -> far.publish("$JS.API.STREAM.PURGE.full", far.createInbox(), new byte[0]));
                }
                BooleanSupplier rowsWait = fillOutbox("full");
                await().until(() ->
                        streams().getStreamInfo("full").getStreamState().getMsgCount() == 1);
                yield rowsWait;
            }
        };
    }

    /** All kinds of ordinary work, apart from what the manual lists as shared with the limit. */
    private boolean work(Limit limit, boolean isTrickling) throws Exception {
        var values = keyValue.bucket("healthy", byte[].class);
        assertThat(values.get("a")).hasSameSizeAs(LARGE);
        assertThat(values.history("a")).hasSize(5);
        assertThat(stores.bucket("healthy").get("a").getContentAsByteArray()).hasSize(3_000_000);
        assertThat(values("healthy").watch(List.of("a")).blockFirst()).isNotNull();
        if (limit != Limit.TURNS_FOR_PULLS || isTrickling) {
            assertThat(reactiveJetStream
                            .consume("healthy", "c", byte[].class)
                            .take(5)
                            .count()
                            .block())
                    .isEqualTo(5);
            CountDownLatch large = new CountDownLatch(5);
            listen("healthy", "listener", JetStreamOptions.defaultOptions(), large::countDown);
            large.await();
        }
        CountDownLatch small = new CountDownLatch(2);
        subscribe("chat", 2, small::countDown);
        core.publish("chat", "text");
        streams()
                .addStream(StreamConfiguration.builder()
                        .name("small")
                        .storageType(StorageType.Memory)
                        .build());
        listen("small", "listener", JetStreamOptions.defaultOptions(), small::countDown);
        TransactionalPublisher publisher = outbox;
        if (publisher == null) {
            jetStream.publish("small", "text");
        } else {
            publisher.publish("small", "text");
        }
        small.await();
        assertThat(jetStream.publish("healthy", "text").getSeqno()).isEqualTo(6);
        assertThat(core.requestAsync("echo", "text", String.class).get()).isEqualTo("text");
        if (limit == Limit.THREADS_FOR_WRITES) {
            values.put("b", new byte[1]);
        } else {
            values("healthy").put("b", new byte[1]).block();
        }
        assertThat(Flux.range(0, 300)
                        .flatMap(n -> values("healthy").get("b"))
                        .count()
                        .block())
                .isEqualTo(300);
        return true;
    }

    private <T extends Lifecycle> T run(T part) {
        started.add(part);
        part.start();
        return part;
    }

    private NatsListenerContainer subscribe(String subject, int concurrency, Runnable handler) {
        CoreListenerOptions options = new CoreListenerOptions(
                List.of(SubjectPattern.parse(subject)),
                null,
                List.of(),
                SendInterceptors.NONE,
                concurrency,
                null,
                null,
                null,
                true,
                Wait.BRIEF,
                0,
                0,
                false);
        ListenerHandler noReply = message -> {
            handler.run();
            return null;
        };
        NatsListenerContainer listener = run(new CoreListenerContainer(
                subject + concurrency, connections, options, noReply, converters, ListenerObservation.NONE));
        await().until(() -> listener.getSnapshot().state() == ListenerState.RUNNING);
        return listener;
    }

    private NatsListenerContainer listen(String stream, String consumer, JetStreamOptions api, Runnable handler) {
        JetStreamMessageHandler each = (message, ack) -> handler.run();
        return run(new StreamListenerContainer(
                connections,
                ConsumerSettings.builder(stream, consumer).build(),
                ListenerSettings.builder(consumer)
                        .jetStreamOptions(api)
                        .shutdownTimeout(Wait.BRIEF)
                        .build(),
                true,
                new Handlers(each, null, null, null, null)));
    }

    /** Starts a relay on many rows of many keys, and returns the meter that shows them. */
    private BooleanSupplier fillOutbox(String subject) {
        EmbeddedDatabase source = new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .build();
        database = source;
        JdbcTransactionManager transactions = new JdbcTransactionManager(source);
        OutboxDatabase tables = new OutboxDatabase(source, transactions);
        tables.createTables();
        JdbcOutbox rows = new JdbcOutbox(tables, connections, SendObservations.NONE);
        TransactionalPublisher publisher = TransactionalPublisher.withOutbox(rows, converters);
        outbox = publisher;
        new TransactionTemplate(transactions)
                .executeWithoutResult(status -> IntStream.range(0, 2_000)
                        .forEach(n -> publisher.publishInOrder("key" + n % 1_000, subject, "text")));
        new NatsOutboxMeters(rows, null).bindTo(meters);
        run(new OutboxRelay(rows, new RelaySettings(Duration.ofSeconds(1), LIMIT, LIMIT), TraceScope.NONE));
        return () ->
                meters.get("nats.outbox.rows").tag("state", "waiting").gauge().value() > 0;
    }

    private void start(int count, Supplier<Publisher<?>> call) {
        running.add(Flux.range(0, count)
                .flatMap(n -> Flux.from(call.get()).onErrorComplete(), count)
                .subscribe());
    }

    private CompletableFuture<Boolean> nextStep() {
        CompletableFuture<Boolean> step = new CompletableFuture<>();
        steps.add(step);
        held.add(() -> step.complete(true));
        if (running.isDisposed()) {
            step.complete(true);
        }
        return step;
    }

    private Mono<Boolean> step() {
        return Mono.fromFuture(nextStep());
    }

    private void blockForAStep() {
        nextStep().join();
    }

    /** The action of a future that is complete runs on the thread that adds it. */
    private void blockUnlessCaller() {
        if (Thread.currentThread().getName().startsWith("nats-")) {
            blockForAStep();
        }
    }

    /** Serves the JetStream API under another prefix, as a distant server that is slow with one kind of request. */
    private void relayHolding(String request) throws Exception {
        relayHolding(message -> message.getSubject().startsWith(FAR + request));
    }

    private void relayHolding(Predicate<Message> isSlow) throws Exception {
        far.createDispatcher(message -> {
                    String rest = message.getSubject().substring(FAR.length());
                    Runnable forward = () -> far.publish("$JS.API." + rest, message.getReplyTo(), message.getData());
                    if (isSlow.test(message)) {
                        held.add(forward);
                    } else {
                        forward.run();
                    }
                })
                .subscribe(FAR + ">");
        far.flush(LIMIT);
    }

    private ReactiveKeyValueBucket<byte[]> farValues(String slowRequest) throws Exception {
        relayHolding(slowRequest);
        KeyValueTemplate template = new KeyValueTemplate(
                connections,
                converters,
                new FixedBackOff(),
                KeyValueOptions.builder().jsPrefix(FAR).build());
        template.bucket("slow", byte[].class).status();
        return new ReactiveKeyValueTemplate(template).bucket("slow", byte[].class);
    }

    private ReactiveKeyValueBucket<byte[]> values(String name) {
        return new ReactiveKeyValueTemplate(keyValue).bucket(name, byte[].class);
    }

    private ReactiveObjectBucket files(String name) {
        return new ReactiveObjectStoreTemplate(stores).bucket(name);
    }

    private BooleanSupplier waiting(String limit) {
        return () ->
                meters.get("nats.client.waiting").tag("limit", limit).gauge().value() > 0;
    }

    private boolean tasksWait() {
        return meters.get("nats.client.tasks.waiting").gauge().value() > 0;
    }

    private static JetStreamManagement streams() throws Exception {
        return nats.client().jetStreamManagement();
    }
}
