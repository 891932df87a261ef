package dev.natsbroker.autoconfigure;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.Wait;
import io.nats.client.Options;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.FileSystemUtils;

/** A broker with JetStream for all tests of a class, and contexts that connect to it. */
public final class ClientFixture implements BeforeAllCallback, AfterAllCallback {
    /** Stays reserved until the JVM ends. */
    private static final ReservedPort UNUSED = new ReservedPort();

    /** Where connections are refused. */
    public static final String NO_SERVER = "nats://127.0.0.1:" + UNUSED.number();

    /** Its first label is too long for DNS, so the lookup fails at once and no name server is asked. */
    public static final String UNKNOWN_HOST = "nowhere".repeat(10) + ".invalid";

    private @Nullable Path store;
    private @Nullable NatsBroker broker;

    /** Options of a broker on a free port that waits for logins as long as a busy machine takes. */
    public static BrokerOptionsBuilder options() {
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .authorization(authorization -> authorization.timeout(LIMIT));
    }

    /** Options of a client that waits for answers as long as a busy machine takes. */
    public static Options.Builder client(NatsBroker broker) {
        return Options.builder().server(broker.clientUri().toString()).connectionTimeout(LIMIT);
    }

    /** A broker on {@code port}, 0 for a free one, with what it stored before. */
    public static NatsBroker start(int port, Path store) {
        return NatsBroker.start(options()
                .port(port)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build());
    }

    /** Stops {@code broker} and waits for it. */
    public static void stop(NatsBroker broker) throws InterruptedException {
        broker.stop();
        if (!broker.awaitStopped(LIMIT)) {
            throw new AssertionError("The broker has not stopped within " + LIMIT);
        }
    }

    /** Contexts with the auto-configuration of the client side and these. */
    public static ApplicationContextRunner contextRunner(NatsBroker broker, Class<?>... more) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class, JacksonAutoConfiguration.class, NatsAutoConfiguration.class))
                .withConfiguration(AutoConfigurations.of(more))
                .withPropertyValues(properties(broker));
    }

    /** Properties of a client that connects at once, waits for answers as long as a busy machine takes, and leaves at once. */
    public static String[] properties(NatsBroker broker) {
        return properties("nats.servers=" + broker.clientUri());
    }

    /** The same with {@code more} in place of a server. */
    public static String[] properties(String... more) {
        return Stream.of(Wait.PROPERTIES, List.of("nats.startup=fail-fast", "nats.drain-timeout=0"), List.of(more))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Path folder = Files.createTempDirectory("nats-autoconfigure");
        store = folder;
        broker = start(0, folder);
    }

    /** The broker. */
    public NatsBroker broker() {
        NatsBroker running = broker;
        if (running == null) {
            throw new IllegalStateException("The broker has not been started");
        }
        return running;
    }

    /** Contexts that connect to the broker, see {@link #contextRunner(NatsBroker, Class[])}. */
    public ApplicationContextRunner contextRunner(Class<?>... more) {
        return contextRunner(broker(), more);
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        stop(broker());
        FileSystemUtils.deleteRecursively(store);
    }
}
