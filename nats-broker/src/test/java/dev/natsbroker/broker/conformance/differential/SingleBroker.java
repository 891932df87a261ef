package dev.natsbroker.broker.conformance.differential;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.runtime.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/** One embedded broker, reached through its client port. */
final class SingleBroker implements BrokerUnderTest, AutoCloseable {
    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final Path store;
    private NatsBroker broker;
    private SocketEndpoint client;

    SingleBroker(Path store) {
        this.store = store;
        this.broker = start();
        this.client = new SocketEndpoint(broker.port());
    }

    private NatsBroker start() {
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build();
        return NatsBroker.builder().options(options).clock(clock).start();
    }

    @Override
    public Supplier<Message> request(String subject, List<String> headers, String body) {
        return client.request(subject, headers, body);
    }

    @Override
    public List<Message> takeRepublished() {
        return client.takeRepublished();
    }

    @Override
    public int replicas() {
        return 1;
    }

    @Override
    public void advance(Duration time) {
        LoopTurns.await(broker);
        clock.advance(time);
    }

    @Override
    public void restart(int choice, Iterable<String> streams) {
        close();
        broker = start();
        client = new SocketEndpoint(broker.port());
    }

    @Override
    public void close() {
        client.close();
        broker.stop();
    }
}
