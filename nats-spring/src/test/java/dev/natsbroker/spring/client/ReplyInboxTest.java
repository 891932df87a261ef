package dev.natsbroker.spring.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.core.NoRespondersException;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.Payload;
import dev.natsbroker.spring.support.converter.PayloadConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Statistics;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.SocketDataPort;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Asynchronous requests on a connection of the starter. */
public class ReplyInboxTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    /** Longer than any test waits, so that a request does not end by its timeout instead. */
    private static final Duration PATIENT = Duration.ofHours(1);

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private DefaultNatsConnectionFactory factory;
    private Connection connection;
    private NatsTemplate template;

    /** The requests that the test answers itself. */
    private Subscription manual;

    /** An application's own data port. */
    public static class UnfilteredPort extends SocketDataPort {
        /** For the client library. */
        public UnfilteredPort() {}
    }

    @BeforeAll
    static void echo() {
        Connection other = nats.client();
        other.createDispatcher(request -> other.publish(request.getReplyTo(), request.getHeaders(), request.getData()))
                .subscribe("echo");
    }

    @BeforeEach
    void subscribe() throws Exception {
        manual = nats.client().subscribe("manual");
        nats.client().flush(LIMIT);
    }

    @AfterEach
    void stop() {
        released.complete(true);
        manual.unsubscribe();
        factory.destroy();
    }

    private void connect(UnaryOperator<Options.Builder> customizer) {
        Options options = customizer.apply(ClientOptions.copyOf(nats.options())).build();
        factory = new DefaultNatsConnectionFactory("test", () -> options, BrokerFixture.SETTINGS);
        connection = factory.getConnection();
        template = new NatsTemplate(factory, new PayloadConverters(), PATIENT, SendObservations.NONE);
    }

    /** After the first reply, the inbound filter takes the others. */
    private void connectAndAsk() {
        connect(options -> options);
        assertEchoesAndAwaitInbox();
    }

    private void assertEchoesAndAwaitInbox() {
        assertEchoes("first");
        await().until(() -> requireNonNull(ReplyInbox.of(connection)).sid() != null);
    }

    private CompletableFuture<String> ask(String subject, String text) {
        return template.requestAsync(subject, text, String.class);
    }

    private void assertEchoes(String text) {
        assertThat(ask("echo", text)).succeedsWithin(LIMIT).isEqualTo(text);
    }

    private static void answer(Message request, String text) {
        nats.client().publish(request.getReplyTo(), text.getBytes(UTF_8));
    }

    private static ThrowableAssertAlternative<?> failureOf(CompletableFuture<?> reply) {
        return assertThat(reply)
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .havingCause();
    }

    @Test
    void shouldGiveEachRequestItsReplyFromTheFirstOn() {
        connect(options -> options);

        assertManyAreEchoed(); // begins with requests of jnats
        assertEchoesAndAwaitInbox();
        assertManyAreEchoed();
    }

    private void assertManyAreEchoed() {
        List<CompletableFuture<Boolean>> matches = IntStream.range(0, 200)
                .parallel()
                .mapToObj(i -> i + "x".repeat(i % 50 == 0 ? 200_000 : i))
                .map(text -> ask("echo", text).thenApply(text::equals))
                .toList();

        assertThat(matches)
                .allSatisfy(each -> assertThat(each).succeedsWithin(LIMIT).isEqualTo(true));
    }

    @Test
    void shouldTakeTheFirstOfSeveralReplies() throws Exception {
        connectAndAsk();
        CompletableFuture<String> reply = ask("manual", "");
        Message request = manual.nextMessage(LIMIT);
        String first = "x".repeat(200_000);

        answer(request, first);
        answer(request, "");

        assertThat(reply).succeedsWithin(LIMIT).isEqualTo(first);
    }

    @Test
    void shouldCompleteARequestAfterEarlierMessagesAreQueued() throws Exception {
        connectAndAsk();
        Subscription events = connection.subscribe("events");
        CompletableFuture<Long> queued = ask("manual", "").thenApply(reply -> events.getPendingMessageCount());
        Message request = manual.nextMessage(LIMIT);

        IntStream.range(0, 500).forEach(i -> nats.client().publish("events", null));
        answer(request, "done");

        assertThat(queued).succeedsWithin(LIMIT).isEqualTo(500L);
        events.unsubscribe(); // or the drain would wait for them to be read
    }

    @Test
    void shouldUseTheInboxPrefixAndLeaveOtherSubscriptionsTheirCopy() throws Exception {
        connect(options -> options.inboxPrefix("own"));
        Subscription copies = connection.subscribe("own.*.*");

        for (String text : List.of("first", "second")) {
            assertEchoes(text);
            assertThat(copies.nextMessage(LIMIT).getData()).asString().isEqualTo(text);
        }
    }

    @Test
    void shouldGetRepliesThroughADataPortWithoutTheFilter() {
        connect(options -> options.dataPortType(UnfilteredPort.class.getName()));

        assertEchoes("first");
        assertEchoes("second");
    }

    @Test
    void shouldKeepTheOldRequestStyle() throws Exception {
        connect(Options.Builder::oldRequestStyle);

        var _ = ask("manual", "");

        assertThat(manual.nextMessage(LIMIT).getReplyTo()).matches("_INBOX\\.\\w+");
    }

    @Test
    void shouldSayThatNobodyListens() {
        connect(options -> options);

        failureOf(ask("nobody", "first")).isInstanceOf(NoRespondersException.class);
        assertEchoesAndAwaitInbox();
        failureOf(ask("nobody", "second")).isInstanceOf(NoRespondersException.class);
    }

    @Test
    void shouldForgetRequestsAtTheirTimeout() {
        assertTimesOutAfter(Duration.ofMillis(20));
    }

    @Test
    @Tag("full")
    void shouldForgetRequestsAtALongTimeout() {
        assertTimesOutAfter(Duration.ofMillis(800));
    }

    private void assertTimesOutAfter(Duration timeout) {
        connectAndAsk();
        long start = System.nanoTime();

        template.to("manual").timeout(timeout).requestAsync(String.class).cancel(true);
        CompletableFuture<String> reply = template.to("manual").timeout(timeout).requestAsync(String.class);

        failureOf(reply).isInstanceOf(NatsTimeoutException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(timeout);
        await().until(() -> connection.getStatistics().getOutstandingRequests() == 0);
    }

    @Test
    void shouldForgetARequestThatCannotBeSent() {
        connectAndAsk();

        assertThatIllegalArgumentException().isThrownBy(() -> ask("with space", ""));

        assertThat(connection.getStatistics().getOutstandingRequests()).isZero();
    }

    @Test
    void shouldKeepARequestOpenThroughAReconnect() throws Exception {
        connectAndAsk();
        CompletableFuture<String> reply = ask("manual", "");
        Message request = manual.nextMessage(LIMIT);

        nats.cut(connection);
        await().until(() -> connection.getStatistics().getReconnects() > 0);
        assertEchoes("again");
        answer(request, "late");

        assertThat(reply).succeedsWithin(LIMIT).isEqualTo("late");
    }

    @Test
    void shouldFailOpenRequestsAtAStop() {
        connectAndAsk();
        CompletableFuture<String> reply = ask("manual", "");

        factory.stop();

        failureOf(reply).isInstanceOf(NatsConnectionException.class).withMessageContaining("connection was lost");
    }

    @Test
    void shouldForgetTheInboxOfAClosedConnection() {
        connect(options -> options);
        assertThat(ReplyInbox.of(connection)).isNotNull();

        factory.stop();

        await().until(() -> ReplyInbox.of(connection) == null);
    }

    @Test
    @Tag("full")
    void shouldFailOpenRequestsWhileAConnectionListenerBlocks() {
        connect(options -> options.maxReconnects(0));
        assertEchoesAndAwaitInbox();
        connection.addConnectionListener((same, event) -> released.join());
        CompletableFuture<String> reply = ask("manual", "");

        nats.cut(connection);

        failureOf(reply).isInstanceOf(NatsConnectionException.class);
    }

    @Test
    void shouldNotSendARequestDuringADrain() throws Exception {
        // given: a handler that keeps the drain from ending
        connectAndAsk();
        connection.createDispatcher(message -> released.join()).subscribe("held");
        connection.publish("held", null);
        var _ = connection.drain(LIMIT);

        // when
        CompletableFuture<String> reply = ask("manual", "refused");
        connection.publish("manual", "marker".getBytes(UTF_8));

        // then
        assertThat(manual.nextMessage(LIMIT).getData()).asString().isEqualTo("marker");
        failureOf(reply).withMessageContaining("was not sent: Connection is Draining");
    }

    @Test
    void shouldNotLetABlockedCallbackDelayOtherReplies() throws Exception {
        connectAndAsk();
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        var _ = ask("manual", "").thenApply(reply -> entered.complete(true) && released.join());

        answer(manual.nextMessage(LIMIT), "");

        assertThat(entered).succeedsWithin(LIMIT);
        assertEchoes("meanwhile");
    }

    @Test
    void shouldKeepCallbacksOffTheReaderWithADirectExecutor() throws Exception {
        connectAndAsk();
        template = new NatsTemplate(factory, new PayloadConverters(), PATIENT, SendObservations.NONE, Runnable::run);
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        var _ = ask("manual", "").thenApply(reply -> entered.complete(true) && released.join());

        answer(manual.nextMessage(LIMIT), "");

        assertThat(entered).succeedsWithin(LIMIT);
        connection.flush(LIMIT); // needs the reader
    }

    @Test
    void shouldGiveAConverterOfTheApplicationHeadersOfItsOwn() {
        connectAndAsk();
        template = new NatsTemplate(
                factory, new PayloadConverters(new HeadersConverter()), PATIENT, SendObservations.NONE);

        for (int i = 0; i < 4; i++) {
            Headers headers = template.to("echo")
                    .header("Tag", "sent")
                    .requestAsync(Headers.class)
                    .join();
            assertThat(headers.add("Tag", "added").get("Tag")).containsExactly("sent", "added");
        }
    }

    @Test
    void shouldTakeAReplyAsASignOfLife() throws Exception {
        // given: a timer of PINGs that the test runs
        CompletableFuture<Runnable> ping = new CompletableFuture<>();
        Duration interval = Duration.ofDays(7);
        try (var timers = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
                if (unit.toNanos(period) == interval.toNanos()) {
                    ping.complete(task);
                }
                return super.scheduleAtFixedRate(task, delay, period, unit);
            }
        }) {
            connect(options -> options.pingInterval(interval).scheduledExecutor(timers));
            assertEchoesAndAwaitInbox();
            connection.flush(LIMIT);
            long pings = connection.getStatistics().getPings();

            // when
            assertEchoes("second");
            ping.get(LIMIT.toSeconds(), TimeUnit.SECONDS).run();

            // then
            assertThat(connection.getStatistics().getPings()).isEqualTo(pings);
            factory.destroy(); // before its timers
        }
    }

    @Test
    void shouldNeedNoFurtherThreadOfTheApplicationsExecutor() {
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            connect(options -> options.executor(threads));
            try {
                assertThat(template.request("echo", "blocking", String.class)).isEqualTo("blocking");
                assertEchoes("asynchronous");
            } finally {
                factory.destroy();
            }
        }
    }

    @Test
    void shouldNeedNoFurtherSubscription() {
        connectAndAsk();

        assertThat(template.request("echo", "blocking", String.class)).isEqualTo("blocking");
        assertEchoes("asynchronous");

        long id = connection.getServerInfo().getClientId();
        assertThat(requireNonNull(nats.broker().view().clients().find(id))
                        .snapshot(false)
                        .subscriptions())
                .isOne();
    }

    @Test
    void shouldCountAsJnatsDoes() throws Exception {
        // given: a second subscription, for which jnats counts the same bytes
        connectAndAsk();
        Subscription copies = connection.subscribe("_INBOX.>");
        Statistics statistics = connection.getStatistics();
        long before = statistics.getInBytes();

        // when
        assertEchoes("second");
        await().until(() -> copies.getPendingMessageCount() == 1);

        // then
        assertThat(statistics.getInBytes() - before).isEqualTo(2 * copies.getPendingByteCount());
        assertThat(statistics.getInMsgs()).isEqualTo(3);
        assertThat(statistics.getRequestsSent()).isEqualTo(2);
        assertThat(statistics.getRepliesReceived()).isEqualTo(2);
        assertThat(statistics.getOutstandingRequests()).isZero();
        copies.unsubscribe(); // or the drain would wait for it to be read
    }

    /** Hands the headers of a reply to the caller. */
    private static final class HeadersConverter implements PayloadConverter {
        @Override
        public @Nullable String contentType() {
            return null;
        }

        @Override
        public boolean canWrite(Class<?> type) {
            return false;
        }

        @Override
        public boolean canRead(Type type, @Nullable String contentType) {
            return type == Headers.class;
        }

        @Override
        public byte[] write(Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Object read(byte[] payload, Type type) {
            return new Headers();
        }

        @Override
        public Object fromPayload(Payload payload, Type type) {
            return payload.headers();
        }
    }
}
