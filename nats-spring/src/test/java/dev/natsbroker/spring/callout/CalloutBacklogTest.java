package dev.natsbroker.spring.callout;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.listener.ListenerSnapshot;
import dev.natsbroker.spring.listener.ListenerState;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** More logins arrive than the service can decide. */
@Tag("full")
class CalloutBacklogTest {
    /** Timeouts of servers in seconds. They are long, because real time passes too. */
    private static final int HURRIED = 600;

    private static final int PATIENT = 3600;

    @RegisterExtension
    static final CalloutFixture nats = new CalloutFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final ManualScheduler time = new ManualScheduler();
    private Service service;
    private NatsListenerContainer container;
    private Connection server;
    private int sent;

    abstract static class Service {
        final List<String> asked = new CopyOnWriteArrayList<>();
        final CompletableFuture<AuthDecision> decision = new CompletableFuture<>();
        final CountDownLatch interrupted = new CountDownLatch(1);

        CompletableFuture<AuthDecision> ask(AuthRequest request) {
            asked.add(String.valueOf(request.credentials().username()));
            return decision.copy();
        }
    }

    static class Blocking extends Service {
        @AuthCallout(concurrency = "1")
        AuthDecision decide(AuthRequest request) throws Exception {
            try {
                return ask(request).get();
            } catch (InterruptedException e) {
                interrupted.countDown();
                throw e;
            }
        }
    }

    static class Asynchronous extends Service {
        @AuthCallout(concurrency = "1")
        CompletableFuture<AuthDecision> decide(AuthRequest request) {
            return ask(request);
        }
    }

    static class TwoMessages {
        @Bean
        static NatsListenerContainerFactory natsListenerContainerFactory(NatsConnectionFactory connection) {
            NatsListenerContainerFactory factory =
                    new NatsListenerContainerFactory(new NatsConnections(List.of(connection)), new PayloadConverters());
            factory.setPendingLimits(2, 0);
            return factory;
        }
    }

    static class Refusing implements ListenerInterceptor {
        @Override
        public void intercept(ListenerCall call) {
            throw new IllegalStateException("no tenant");
        }
    }

    @Test
    void shouldNotBeIntercepted() throws Exception {
        // when
        start(Asynchronous.class, Refusing.class);
        finish();

        // then
        assertThat(service.asked).containsExactly("first");
    }

    /** Returns when the service is busy with a first request. */
    private void start(Class<?>... beans) throws Exception {
        ApplicationContext context = nats.run(NatsClock.of(time), beans);
        service = context.getBean(Service.class);
        container = context.getBean(NatsListenerEndpointRegistry.class)
                .getContainers()
                .iterator()
                .next();
        server = nats.connect("forger", "forger");
        send("first", Duration.ZERO, HURRIED);
        await().until(() -> !service.asked.isEmpty());
    }

    /** Returns when the request has arrived. */
    private void send(String user, Duration ahead, long seconds) throws Exception {
        send(ForgedRequests.login(user, ahead, seconds));
    }

    private void send(String request) {
        server.publish("callout", "answers", request.getBytes(StandardCharsets.US_ASCII));
        sent++;
        await().until(this::arrived);
    }

    private boolean arrived() {
        ListenerSnapshot now = container.getSnapshot();
        return now.received() + now.dropped() + now.lag() == sent;
    }

    private void finish() {
        service.decision.complete(AuthorizedUser.in("APP"));
        await().until(() -> {
            ListenerSnapshot now = container.getSnapshot();
            return now.processed() + now.failed() + now.dropped() == sent;
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Blocking.class, Asynchronous.class})
    void shouldTakeTheNewestRequestFirst(Class<?> type) throws Exception {
        start(type);
        for (String user : List.of("a", "b", "c")) {
            send(user, Duration.ZERO, HURRIED);
        }

        finish();

        assertThat(service.asked).containsExactly("first", "c", "b", "a");
        assertThat(container.getSnapshot().dropped()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 500, false", "0, 602, true", "-600, 500, false", "3600, 602, true"})
    void shouldDropOnlyWhatTheServerHasGivenUpWhateverItsClockSays(int secondsAhead, int waited, boolean isDropped)
            throws Exception {
        start(Blocking.class);
        send("hurried", Duration.ofSeconds(secondsAhead), HURRIED);
        send("patient", Duration.ofSeconds(secondsAhead), PATIENT);

        time.advance(Duration.ofSeconds(waited));
        finish();

        assertThat(service.asked).contains("patient");
        assertThat(service.asked.contains("hurried")).isNotEqualTo(isDropped);
        assertThat(container.getSnapshot().dropped()).isEqualTo(isDropped ? 1 : 0);
    }

    @Test
    void shouldDropAnOverdueRequestBehindAPatientOne() throws Exception {
        start(Blocking.class);
        send("patient", Duration.ZERO, PATIENT);
        send("hurried", Duration.ZERO, HURRIED);

        time.advance(Duration.ofSeconds(HURRIED + 2));
        finish();

        assertThat(service.asked).containsExactly("first", "patient");
    }

    @Test
    void shouldNotKeepOverdueRequestsWhileItIsBusy() throws Exception {
        start(Blocking.class);
        send("a", Duration.ZERO, HURRIED);
        send("b", Duration.ZERO, HURRIED);
        time.advance(Duration.ofSeconds(HURRIED + 2));

        send("c", Duration.ZERO, HURRIED);

        await().until(() -> container.getSnapshot().dropped() == 2);
        assertThat(container.getSnapshot().lag()).isOne();
        finish();
        assertThat(log.lines()).filteredOn(line -> line.contains("too slow")).hasSize(1);
    }

    @Test
    void shouldDropTheOldestRequestAtThePendingLimit() throws Exception {
        start(TwoMessages.class, Blocking.class);
        for (String user : List.of("a", "b", "c", "d")) {
            send(user, Duration.ZERO, HURRIED);
        }

        finish();

        assertThat(service.asked).containsExactly("first", "d", "c");
        assertThat(container.getSnapshot().dropped()).isEqualTo(2);
    }

    @Test
    void shouldGoOnAfterAnInvalidRequestHasWaited() throws Exception {
        start(Blocking.class);
        send("patient", Duration.ZERO, PATIENT);
        send("nonsense");

        time.advance(Duration.ofSeconds(HURRIED + 2));
        finish();

        assertThat(service.asked).containsExactly("first", "patient");
    }

    @Test
    void shouldDecideTheBacklogBeforeItStops() throws Exception {
        start(Blocking.class);
        send("a", Duration.ZERO, HURRIED);
        send("b", Duration.ZERO, HURRIED);

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(container::stop);
        await().until(() -> container.getState() == ListenerState.STOPPING);
        finish();

        assertThat(stopped).succeedsWithin(LIMIT);
        assertThat(service.asked).containsExactly("first", "b", "a");
    }

    @Test
    void shouldInterruptTheMethodAndForgetTheBacklogWhenStoppingTakesTooLong() throws Exception {
        start(Blocking.class);
        send("a", Duration.ZERO, PATIENT);

        time.advanceThrough(Duration.ofSeconds(10), container::stop);

        await().until(() -> service.interrupted.getCount() == 0);
        assertThat(container.getSnapshot().lag()).isZero();
        container.start();
        service.decision.complete(AuthorizedUser.in("APP"));
        await().until(() -> container.getState() == ListenerState.RUNNING);
        assertThat(nats.answerTo("alice", "secret")).isEqualTo("PONG");
        assertThat(service.asked).containsExactly("first", "alice");
    }
}
