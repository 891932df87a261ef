package dev.natsbroker.spring;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.spring.core.ConnectionSettings;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.StartupMode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.util.FileSystemUtils;

/**
 * A broker with JetStream for the tests of a class, in a static field with {@code @RegisterExtension}. The tests share what it
 * stores, so each takes names of its own.
 */
public final class BrokerFixture implements BeforeAllCallback, AfterAllCallback {

    /** Settings of a factory that tries again soon, and waits as long as a busy machine takes. */
    public static final ConnectionSettings SETTINGS =
            new ConnectionSettings(StartupMode.BACKGROUND, LIMIT, Duration.ofMillis(20), LIMIT);

    /** A feature flag of the server, which a test class gets by having it as a tag, and all get by a system property of this name. */
    public static final String ACK_V2 = "js_ack_fc_v2";

    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final List<Channel> channels = new CopyOnWriteArrayList<>();
    private final Map<Long, Channel> channelsById = new ConcurrentHashMap<>();
    private final @Nullable ManualClock clock;
    private final ManualScheduler clientTime = new ManualScheduler();
    private ReservedPort port;
    private Path store;
    private boolean hasAckV2;
    private int maxAckPending;
    private NatsBroker broker;
    private @Nullable Connection client;

    /** A broker in real time. */
    public BrokerFixture() {
        this(null);
    }

    private BrokerFixture(@Nullable ManualClock clock) {
        this.clock = clock;
    }

    /** A broker whose time stands still until a test moves it. Its streams are best kept in memory. */
    public static BrokerFixture inVirtualTime() {
        return new BrokerFixture(new ManualClock(Instant.parse("2026-01-01T00:00:00Z")));
    }

    /** A broker in real time that allows no consumer a higher {@code max_ack_pending}. */
    public static BrokerFixture withMaxAckPending(int limit) {
        BrokerFixture fixture = new BrokerFixture();
        fixture.maxAckPending = limit;
        return fixture;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        hasAckV2 = context.getTags().contains(ACK_V2) || Boolean.getBoolean(ACK_V2);
        open();
    }

    /** Starts it for a program, which has no test's context. */
    public void open() throws IOException {
        store = Files.createTempDirectory("nats-spring");
        port = new ReservedPort();
        start();
    }

    /** The broker's clock, once its loops have finished what they were doing: an answer may leave before its timer is set. */
    public ManualClock clock() {
        broker.view()
                .loops()
                .forEach(loop -> CompletableFuture.runAsync(() -> {}, loop).join());
        return Objects.requireNonNull(clock, "The broker runs in real time");
    }

    /** The broker in use. */
    public NatsBroker broker() {
        return broker;
    }

    /** URL for clients. */
    public String url() {
        return broker.clientUri().toString();
    }

    /** Stops the broker, and waits until the connections made here have noticed; what it stored stays. */
    public void stop() throws InterruptedException {
        broker.stop();
        assertStopped();
        channels.clear();
        awaitConnections(status -> status != Connection.Status.CONNECTED);
    }

    /** Starts the broker again on the port that it had, and waits until the connections made here are back. */
    public void restart() {
        start();
        awaitConnections(status -> status == Connection.Status.CONNECTED || status == Connection.Status.CLOSED);
    }

    /** A client that has not seen the end of its socket yet says that it is connected, and what it sends then is lost. */
    private void awaitConnections(Predicate<Connection.Status> wanted) {
        await().pollInSameThread()
                .until(() -> connections.stream().map(Connection::getStatus).allMatch(wanted));
    }

    /** The broker reads nothing more from those who are connected, and so does not answer, until {@link #goOn}. */
    public void beSilent() {
        channels.forEach(channel -> channel.config().setAutoRead(false));
    }

    /** Closes the socket of a connection at the broker's end. */
    public void cut(Connection connection) {
        channelsById
                .get((long) connection.getServerInfo().getClientId())
                .close()
                .syncUninterruptibly();
    }

    /** The broker reads again. */
    public void goOn() {
        channels.forEach(channel -> channel.config().setAutoRead(true));
    }

    /** A connection that is closed after the tests of the class. */
    public Connection connect() {
        return connect("test");
    }

    private Connection connect(String name) {
        try {
            Connection connection = Nats.connect(
                    new Options.Builder(options()).connectionName(name).build());

            connections.add(connection);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** A connection for all tests of the class, made on first use. */
    public Connection client() {
        if (client == null) {
            client = connect();
        }
        return client;
    }

    /** Options that find this broker, reconnect quickly, and wait for answers as long as a busy machine takes. */
    public Options options() {
        return Options.builder()
                .server(url())
                .reconnectWait(Duration.ofMillis(20))
                .reconnectJitter(Duration.ofMillis(1))
                .maxReconnects(-1)
                .connectionTimeout(LIMIT)
                .errorListener(new ErrorListener() {})
                .build();
    }

    /** A factory for a connection that is closed after the tests of the class. */
    public NatsConnectionFactory connectionFactory() {
        return connectionFactory("default");
    }

    /** Moves the time of all that use a {@link #connectionFactory()}. */
    public ManualScheduler clientTime() {
        return clientTime;
    }

    /** A factory with a clock that the test moves. */
    public NatsConnectionFactory connectionFactory(NatsScheduler scheduler) {
        return factoryOf("default", connect("default"), NatsClock.of(scheduler));
    }

    /** The same with a name. */
    public NatsConnectionFactory connectionFactory(String name) {
        return factoryOf(name, connect(name), NatsClock.of(clientTime));
    }

    /** The reply to a request that is repeated until a listener, which may still be subscribing, has answered it. */
    public String askUntilAnswered(String subject, String payload) {
        Connection asking = client();
        CompletableFuture<Message> first = new CompletableFuture<>();
        await().until(() -> {
            asking.requestWithTimeout(subject, payload.getBytes(UTF_8), LIMIT).thenAccept(first::complete);
            return first.isDone();
        });
        return new String(first.join().getData(), UTF_8);
    }

    private static NatsConnectionFactory factoryOf(String name, Connection connection, NatsClock clock) {
        return new NatsConnectionFactory() {
            @Override
            public NatsClock getClock() {
                return clock;
            }

            @Override
            public String getName() {
                return name;
            }

            @Override
            public Connection getConnection() throws NatsConnectionException {
                return connection;
            }

            @Override
            public CompletableFuture<Connection> whenConnected() {
                return CompletableFuture.completedFuture(connection);
            }

            @Override
            public Connection getConnectionIfPresent() {
                return connection;
            }
        };
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException, IOException {
        for (Connection connection : connections) {
            connection.close();
        }
        connections.clear();
        client = null;
        stop();
        port.close();
        FileSystemUtils.deleteRecursively(store);
    }

    private void start() {
        broker = NatsBroker.builder()
                .clock(clock == null ? BrokerClock.system() : clock)
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(port.number())
                        .identity(identity -> identity.featureFlags(Map.of(ACK_V2, hasAckV2)))
                        // Clients answer in real time: jumps of the clock must not make them look dead.
                        .timing(timing -> timing.pingInterval(Duration.ofDays(365)))
                        .jetStream(jetStream -> jetStream
                                .enabled(true)
                                .storeDirectory(store)
                                .limits(limits -> limits.maxAckPending(maxAckPending)))
                        .build())
                .intercept((channel, client) -> {
                    channels.add(channel);
                    channelsById.put(client.id(), channel);
                })
                .start();
    }

    private void assertStopped() throws InterruptedException {
        if (!broker.awaitStopped(LIMIT)) {
            throw new AssertionError("The broker has not stopped within " + LIMIT);
        }
    }
}
