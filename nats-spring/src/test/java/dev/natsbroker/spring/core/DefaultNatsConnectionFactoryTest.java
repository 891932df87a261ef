package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.BRIEF;
import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.event.NatsConnectionEvent;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DefaultNatsConnectionFactoryTest {
    private static final Duration RETRY = Duration.ofMillis(20);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final List<Events> events = new CopyOnWriteArrayList<>();

    @AutoClose
    private final ReservedPort reserved = new ReservedPort();

    private final int port = reserved.number();
    private NatsBroker broker;
    private DefaultNatsConnectionFactory factory;

    @AfterEach
    void stop() {
        if (factory != null) {
            factory.destroy();
        }
        if (broker != null) {
            broker.stop();
        }
    }

    @Test
    void shouldConnectOnFirstUse() {
        // given
        broker = startBroker(0);
        create(StartupMode.BACKGROUND, LIMIT, broker.port());
        assertThat(factory.getConnectionIfPresent()).isNull();

        // when
        Connection connection = factory.getConnection();

        // then
        assertThat(connection.getStatus()).isEqualTo(Status.CONNECTED);
        assertThat(factory.getConnection()).isSameAs(connection).isSameAs(factory.getConnectionIfPresent());
        assertThat(events).containsExactly(Events.CONNECTED);
    }

    @Test
    void shouldBeConnectedBehindTheStartWhenTheServerIsThere() {
        // given
        broker = startBroker(0);
        create(StartupMode.BACKGROUND, LIMIT, broker.port());

        // when
        long begun = System.nanoTime();
        factory.start();

        // then: the start gives the first attempt one second, and only a busy machine needs more
        assertThat(factory.getConnectionIfPresent() != null || System.nanoTime() - begun >= TimeUnit.SECONDS.toNanos(1))
                .as("connected, or waited for the first attempt")
                .isTrue();
        assertThat(factory.whenConnected()).succeedsWithin(LIMIT);
    }

    @Test
    void shouldSayWhatCouldNotBeSentBeforeItStopped() throws Exception {
        // given
        broker = startBroker(port);
        create(StartupMode.BACKGROUND, LIMIT, broker.port());
        Connection connection = factory.getConnection();
        broker.stop();
        await().until(() -> connection.getStatus() != Status.CONNECTED);

        // when
        connection.publish("a", new byte[100]);
        connection.publish("b", new byte[100]);
        factory.stop();

        // then
        assertThat(log.lines())
                .anyMatch(line -> line.matches("NATS connection 'default' was closed while it was \\w+: 2 messages "
                        + "\\(2\\d\\d bytes\\) that could not be sent are lost"));
    }

    @Test
    void shouldStartWhileTheServerIsAway() throws Exception {
        // given
        create(StartupMode.BACKGROUND, LIMIT, port);

        // when
        factory.start();
        CompletableFuture<Connection> connected = factory.whenConnected();
        assertThat(factory.isRunning()).isTrue();
        assertThat(connected).isNotDone();
        broker = startBroker(port);

        // then
        assertThat(connected.get(LIMIT.toSeconds(), TimeUnit.SECONDS).getStatus())
                .isEqualTo(Status.CONNECTED);
        assertThat(factory.getConnection().getServerInfo().getServerId()).isEqualTo(broker.serverId());
    }

    @Test
    void shouldWaitForTheServer() throws Exception {
        // given
        create(StartupMode.WAIT, LIMIT, port);
        CompletableFuture<Void> start = CompletableFuture.runAsync(factory::start);

        // when
        broker = startBroker(port);

        // then
        start.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(factory.getConnectionIfPresent()).isNotNull();
    }

    @Test
    void shouldFailWhenTheServerDoesNotCome() throws Exception {
        // given
        create(StartupMode.WAIT, Duration.ofMillis(300), port);

        // when, then
        // on a busy machine the wait may be over before the first attempt is
        await().untilAsserted(() -> assertThatThrownBy(factory::start)
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("127.0.0.1:" + port)
                .hasMessageContaining("refused")
                .hasMessageContaining("waited 300 ms"));
        assertThat(factory.isRunning()).isFalse();
    }

    @Test
    void shouldFailFast() throws Exception {
        // given
        create(StartupMode.FAIL_FAST, LIMIT, port);

        // when, then
        assertThatThrownBy(factory::start)
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("'default'")
                .hasMessageContaining("127.0.0.1:" + port)
                .hasMessageContaining("refused")
                .hasRootCauseInstanceOf(IOException.class);
    }

    @Test
    @Tag("full")
    void shouldNameWrongCredentials() {
        // given
        broker = NatsBroker.start(BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .user("alice", "secret")
                .build());
        factory = new DefaultNatsConnectionFactory(
                "orders",
                () -> Options.builder()
                        .server(broker.clientUri().toString())
                        .userInfo("alice", "wrong")
                        // Rejected, the client library still waits that long for the answer to its first ping.
                        .connectionTimeout(BRIEF)
                        .build(),
                settings(StartupMode.FAIL_FAST, LIMIT));

        // when, then
        await().untilAsserted(() -> assertThatThrownBy(factory::start)
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("Authorization Violation")
                .hasMessageNotContaining("wrong"));
    }

    @Test
    void shouldDrainAtTheStop() throws Exception {
        // given
        broker = startBroker(0);
        create(StartupMode.FAIL_FAST, LIMIT, broker.port());
        factory.start();
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        List<String> handled = new CopyOnWriteArrayList<>();
        Connection connection = factory.getConnection();
        connection
                .createDispatcher(message -> {
                    entered.countDown();
                    release.await();
                    handled.add(message.getSubject());
                })
                .subscribe("drained.*");
        connection.publish("drained.1", null);
        connection.publish("drained.2", null);
        connection.flush(LIMIT);
        assertThat(entered.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        // when
        CompletableFuture<Void> stop = CompletableFuture.runAsync(factory::stop);
        await().until(factory::isDraining);
        assertThat(factory.getConnection()).isSameAs(connection);
        release.countDown();
        stop.get(LIMIT.toSeconds(), TimeUnit.SECONDS);

        // then
        assertThat(handled).containsExactly("drained.1", "drained.2");
        assertThat(connection.getStatus()).isEqualTo(Status.CLOSED);
        assertThatThrownBy(factory::getConnection)
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("closed");
        await().until(() -> events.contains(Events.CLOSED));
    }

    @Test
    void shouldStartAgainAfterAStop() {
        // given
        broker = startBroker(0);
        create(StartupMode.FAIL_FAST, LIMIT, broker.port());
        factory.start();
        factory.stop();

        // when
        factory.start();

        // then
        assertThat(factory.getConnection().getStatus()).isEqualTo(Status.CONNECTED);
    }

    @Test
    void shouldKeepThoseWhoWaitUntilTheNextStart() throws Exception {
        // given
        create(StartupMode.BACKGROUND, LIMIT, port);
        factory.start();
        CompletableFuture<Connection> before = factory.whenConnected();

        // when
        factory.stop();
        CompletableFuture<Connection> between = factory.whenConnected();
        broker = startBroker(port);

        // then
        assertThat(before).isNotDone();
        assertThat(between).isNotDone();
        assertThatThrownBy(() -> factory.getConnection())
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("stopped");

        // when
        factory.start();

        // then
        assertThat(before).succeedsWithin(LIMIT).isSameAs(factory.getConnection());
        assertThat(between).succeedsWithin(LIMIT).isSameAs(factory.getConnection());
    }

    @Test
    void shouldFailThoseWhoWaitInTheEnd() throws Exception {
        // given
        create(StartupMode.BACKGROUND, LIMIT, port);
        factory.start();
        CompletableFuture<Connection> waiting = factory.whenConnected();

        // when
        factory.destroy();

        // then
        assertThat(waiting).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(NatsConnectionException.class);
        assertThat(factory.whenConnected()).isCompletedExceptionally();
    }

    @Test
    void shouldTellOfReconnects() throws Exception {
        // given
        broker = startBroker(port);
        create(StartupMode.FAIL_FAST, LIMIT, port);
        factory.start();

        // when
        broker.stop();
        assertThat(broker.awaitStopped(LIMIT)).isTrue();
        broker = startBroker(port);

        // then
        await().untilAsserted(
                        () -> assertThat(events).contains(Events.CONNECTED, Events.DISCONNECTED, Events.RECONNECTED));
    }

    @Test
    @Tag("full")
    void shouldTryAgainWhenTheOptionsCannotBeMadeForAMoment() {
        // given
        broker = startBroker(0);
        Options options = options(broker.port());
        AtomicBoolean unreadable = new AtomicBoolean();
        factory = new DefaultNatsConnectionFactory(
                "default",
                () -> {
                    if (unreadable.get()) {
                        throw new IllegalStateException("no credentials");
                    }
                    return options;
                },
                settings(StartupMode.BACKGROUND, Duration.ofMillis(300)));
        factory.start();
        assertThat(factory.whenConnected()).succeedsWithin(LIMIT);
        unreadable.set(true);
        Connector.closeQuietly(factory.getConnection());
        await().untilAsserted(() -> assertThatThrownBy(() -> factory.getConnection())
                .isInstanceOf(NatsConnectionException.class)
                .hasMessageContaining("no credentials")
                .hasMessageContaining("waited 300 ms"));
        unreadable.set(false);

        // then
        assertThat(factory.whenConnected())
                .succeedsWithin(LIMIT)
                .extracting(Connection::getStatus)
                .isEqualTo(Status.CONNECTED);
    }

    @Test
    void shouldFailFastWhenTheOptionsCannotBeMade() {
        // given
        IllegalStateException reason = new IllegalStateException("no credentials");
        factory = new DefaultNatsConnectionFactory(
                "default",
                () -> {
                    throw reason;
                },
                settings(StartupMode.FAIL_FAST, LIMIT));

        // when, then
        assertThatThrownBy(factory::start)
                .isInstanceOf(NatsConnectionException.class)
                .hasMessage("NATS connection 'default' cannot be established: no credentials")
                .hasCause(reason);
    }

    @Test
    void shouldStandForAConnectionThatIsNotThereYet() throws Exception {
        // given
        create(StartupMode.BACKGROUND, LIMIT, port);
        Connection proxy = ConnectionProxy.of(factory);

        // when
        Status before = proxy.getStatus();
        broker = startBroker(port);
        proxy.flush(LIMIT);

        // then
        assertThat(before).isEqualTo(Status.DISCONNECTED);
        assertThat(proxy.getStatus()).isEqualTo(Status.CONNECTED);
        assertThat(proxy)
                .isEqualTo(proxy)
                .isNotEqualTo(factory.getConnection())
                .hasToString("NATS connection 'default'");
        assertThatThrownBy(() -> proxy.publish("with space", null)).isInstanceOf(IllegalArgumentException.class);
    }

    private void create(StartupMode mode, Duration wait, int port) {
        Options options = options(port);
        factory = new DefaultNatsConnectionFactory("default", () -> options, settings(mode, wait));
        factory.setApplicationEventPublisher(event -> {
            if (event instanceof NatsConnectionEvent connectionEvent) {
                events.add(connectionEvent.getType());
            }
        });
    }

    private static Options options(int port) {
        return Options.builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(LIMIT)
                .reconnectWait(RETRY)
                .maxReconnects(-1)
                .build();
    }

    private static ConnectionSettings settings(StartupMode mode, Duration wait) {
        return new ConnectionSettings(mode, wait, RETRY, LIMIT);
    }

    private static NatsBroker startBroker(int port) {
        return NatsBroker.start(
                BrokerOptions.builder().host("127.0.0.1").port(port).build());
    }
}
