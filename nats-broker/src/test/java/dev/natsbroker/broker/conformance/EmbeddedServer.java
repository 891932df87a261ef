package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.HeldThread;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.SmallDirectMemory;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.connection.ClosedClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Our broker on a clock that the test moves. */
final class EmbeddedServer implements TestServer {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final NatsBroker broker;
    private final ManualClock clock;

    private EmbeddedServer(NatsBroker broker, ManualClock clock) {
        this.broker = broker;
        this.clock = clock;
    }

    static EmbeddedServer start(String conf) {
        ManualClock clock = new ManualClock(START);
        NatsBroker broker =
                NatsBroker.builder().options(options(conf)).clock(clock).start();
        return new EmbeddedServer(broker, clock);
    }

    /** The same with a log that the test reads. */
    static EmbeddedServer start(String conf, ServerLog log) {
        ManualClock clock = new ManualClock(START);
        return new EmbeddedServer(
                NatsBroker.builder()
                        .options(options(conf))
                        .clock(clock)
                        .log(log)
                        .start(),
                clock);
    }

    /** The same from options, with its lines added to {@code log}. */
    static EmbeddedServer start(BrokerOptions options, List<String> log) {
        ManualClock clock = new ManualClock(START);
        ServerLog lines = new ServerLog() {
            @Override
            public void write(Level level, String text) {
                log.add(level + " " + text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return level != Level.TRACE;
            }
        };
        return new EmbeddedServer(
                NatsBroker.builder().options(options).clock(clock).log(lines).start(), clock);
    }

    /** The number of event loops has no key in the text. */
    static BrokerOptions options(String conf, int loops) {
        return options(conf).toBuilder()
                .engine(engine -> engine.eventLoops(loops))
                .build();
    }

    /** The same with a thread that the test holds. */
    static EmbeddedServer start(String conf, HeldThread machine) {
        ManualClock clock = new ManualClock(START);
        return new EmbeddedServer(machine.start(options(conf), clock), clock);
    }

    /** The same with outbound buffers for so much direct memory. */
    static EmbeddedServer start(String conf, SmallDirectMemory machine) {
        ManualClock clock = new ManualClock(START);
        return new EmbeddedServer(machine.start(options(conf), clock), clock);
    }

    /** The same on the real clock, for a server that has to come to an arrangement with another process. */
    static EmbeddedServer startInRealTime(String conf) {
        return new EmbeddedServer(NatsBroker.builder().options(options(conf)).start(), new ManualClock(Instant.EPOCH));
    }

    private static BrokerOptions options(String conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, base).options();
    }

    @Override
    public void reload(String conf) {
        broker.reload(options(conf));
        LoopTurns.await(broker);
    }

    NatsBroker broker() {
        return broker;
    }

    @Override
    public int port() {
        return broker.port();
    }

    @Override
    public int mqttPort() {
        return broker.mqttPort();
    }

    @Override
    public int webSocketPort() {
        return Objects.requireNonNull(broker.webSocketUri()).getPort();
    }

    @Override
    public int clusterPort() {
        return Objects.requireNonNull(broker.clusterUri()).getPort();
    }

    @Override
    public int leafNodePort() {
        return Objects.requireNonNull(broker.leafNodeUri()).getPort();
    }

    @Override
    public int gatewayPort() {
        return Objects.requireNonNull(broker.gatewayUri()).getPort();
    }

    @Override
    public void advance(Duration step) {
        LoopTurns.await(broker);
        clock.advance(step);
    }

    @Override
    public boolean hasManualClock() {
        return true;
    }

    @Override
    public String closeReason(long clientId) {
        // A slow consumer is counted a moment before its end is noted.
        Await.until("the end of client " + clientId, () -> closed(clientId).isPresent());
        return closed(clientId).orElseThrow().reason().text();
    }

    private Optional<ClosedClient> closed(long clientId) {
        return broker.view().clients().closed().stream()
                .filter(closed -> closed.client().traffic().id() == clientId)
                .findFirst();
    }

    @Override
    public long slowConsumers() {
        return broker.view().clients().slowConsumers();
    }

    @Override
    public void enterLameDuckMode() {
        broker.enterLameDuckMode();
    }

    @Override
    public boolean awaitStopped(Duration timeout) {
        try {
            return broker.awaitStopped(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        broker.stop();
        assertThat(awaitStopped(Await.LIMIT)).as("broker has stopped").isTrue();
    }
}
