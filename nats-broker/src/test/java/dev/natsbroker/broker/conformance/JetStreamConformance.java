package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * One server with JetStream for the tests of a class, each of which has streams of its own, and a client per test.
 *
 * <p>The tests show what a client of nats-server sees and would not guess from its documentation.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JetStreamConformance {
    private static final Duration STEP = Duration.ofMillis(20);

    TestServer server;
    JetStreamWire js;

    /** Further lines of nats.conf. */
    String[] conf() {
        return new String[0];
    }

    @BeforeAll
    void startServer(@TempDir Path directory) {
        server = start("server_name: s\njetstream { store_dir: '" + directory + "' }\n" + String.join("\n", conf()));
    }

    TestServer start(String conf) {
        return TestServer.start(conf);
    }

    @AfterAll
    void stopServer() {
        server.close();
    }

    @BeforeEach
    void connect() {
        js = new JetStreamWire(server);
    }

    @AfterEach
    void disconnect() {
        js.close();
    }

    /** Waits for what the server does after some time of its own choice. */
    void until(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            server.advance(STEP);
            return condition.getAsBoolean();
        });
    }
}
