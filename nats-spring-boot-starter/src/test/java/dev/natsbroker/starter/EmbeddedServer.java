package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ReservedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/** Our broker in this JVM, with JetStream in a temporary folder. */
final class EmbeddedServer extends TestServer {

    private final Path store = Files.createTempDirectory("starter-suite");
    private final ReservedPort port = new ReservedPort();
    private NatsBroker broker = launch();

    EmbeddedServer() throws IOException {}

    private NatsBroker launch() {
        return NatsBroker.start(BrokerOptions.builder()
                .host("127.0.0.1")
                .port(port.number())
                .identity(identity ->
                        identity.featureFlags(Map.of(BrokerFixture.ACK_V2, Boolean.getBoolean(BrokerFixture.ACK_V2))))
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build());
    }

    @Override
    String url() {
        return broker.clientUri().toString();
    }

    @Override
    void stop() {
        broker.stop();
        try {
            if (!broker.awaitStopped(LIMIT)) {
                throw new IllegalStateException("The broker has not stopped within " + LIMIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    void start() {
        broker = launch();
    }

    @Override
    public void close() {
        stop();
        port.close();
        try {
            FileSystemUtils.deleteRecursively(store);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
