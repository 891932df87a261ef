package dev.natsbroker.bench.spring;

import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Applications, connections and servers that end with the test. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
abstract class ProducerFixture {
    /** Catches a hang, and lets several JVMs start side by side on a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @TempDir
    Path folder;

    @EnableAutoConfiguration
    static final class Application {}

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    NodeProcess killLater(NodeProcess process) {
        resources.push(process::kill);
        return process;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    int reservePort() throws IOException {
        return closeLater(new ReservedPort()).number();
    }

    /** An application with the default settings. */
    ConfigurableApplicationContext application(String servers, String... properties) {
        return closeLater(new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .properties("nats.servers=" + servers, "logging.level.root=warn")
                .properties(properties)
                .run());
    }

    JetStreamOperations template(String servers, String... properties) {
        return application(servers, properties).getBean(JetStreamOperations.class);
    }

    /** A plain client, once a server is up. */
    Connection connect(String servers) {
        Options options = Options.builder()
                .servers(servers.split(","))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(100))
                .errorListener(new ErrorListener() {})
                .build();
        return closeLater(await("a server").until(() -> Nats.connect(options), Objects::nonNull));
    }

    /** The stream has the subjects below its name. */
    static void addStream(Connection connection, String name, int replicas) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name(name)
                .subjects(name + ".>")
                .replicas(replicas)
                .build();
        await("stream " + name).until(() -> connection.jetStreamManagement().addStream(stream), Objects::nonNull);
    }

    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions();
    }
}
