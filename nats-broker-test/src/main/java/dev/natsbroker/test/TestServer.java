package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.UnsyncedDisk;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.ManualClock;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One server of a {@link TestBroker}. It can be restarted on the same ports with its streams. Callers must serialize starts and stops. */
final class TestServer implements AutoCloseable {
    private final FaultPoints faultPoints;
    private final @Nullable ManualClock clock;
    private final @Nullable MemoryDisk memory;
    private final @Nullable Path folder;
    private final Set<Channel> clients = ConcurrentHashMap.newKeySet();
    private volatile TestLog log = new TestLog();
    private volatile @Nullable DetachableDisk disk;
    private volatile NatsBroker broker;
    /** Whether clients are accepted. */
    private volatile boolean isOpen = true;

    private TestServer(BrokerOptions options, FaultPoints faultPoints, @Nullable ManualClock clock) {
        this.faultPoints = faultPoints;
        this.clock = clock;
        Path store = options.jetStream().storeDirectory();
        this.memory = EmbeddedSettings.MEMORY.equals(store) ? new MemoryDisk() : null;
        // The Raft library creates directories on the real disk, regardless of where the data is stored.
        boolean needsFolder =
                EmbeddedSettings.FOLDER.equals(store) || (memory != null && options.hasJetStreamCluster());
        this.folder = needsFolder ? temporaryFolder() : null;
        BrokerOptions inForce = folder == null
                ? options
                : options.toBuilder().jetStream(js -> js.storeDirectory(folder)).build();
        try {
            this.broker = run(inForce);
        } catch (RuntimeException e) {
            remove(folder);
            throw e;
        }
    }

    /** Starts a server, resolving the {@link EmbeddedSettings#MEMORY} and {@link EmbeddedSettings#FOLDER} markers for the store directory. */
    static TestServer start(BrokerOptions options, FaultPoints faultPoints, @Nullable ManualClock clock) {
        return new TestServer(options, faultPoints, clock);
    }

    private NatsBroker run(BrokerOptions options) {
        NatsBrokerBuilder builder = NatsBroker.builder()
                .log(log)
                .intercept((channel, client) -> {
                    clients.add(channel);
                    channel.closeFuture().addListener(closed -> clients.remove(channel));
                    if (isOpen) {
                        faultPoints.ofChannels().accepted(channel, client);
                    } else {
                        channel.close();
                    }
                })
                .intercept(faultPoints.ofJetStream());
        if (clock != null) {
            builder.clock(clock);
        }
        Disk files = folder == null ? Disk.system() : UnsyncedDisk.INSTANCE;
        Disk store = memory == null ? files : memory;
        boolean isOwnStore = memory != null || folder != null;
        DetachableDisk detachable = isOwnStore && options.cluster().port() != 0 ? new DetachableDisk(store) : null;
        disk = detachable;
        builder.disk(detachable == null ? store : detachable);
        NatsBroker started = builder.options(options).start();
        log.started(started.clientUri());
        return started;
    }

    private static Path temporaryFolder() {
        try {
            return Files.createTempDirectory("nats-test-");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a temporary directory for JetStream: " + e.getMessage(), e);
        }
    }

    /** The broker that was started last. */
    NatsBroker broker() {
        return broker;
    }

    /** The log of that broker. */
    TestLog log() {
        return log;
    }

    /** The port for the other servers of the cluster. */
    int clusterPort() {
        return Objects.requireNonNull(broker.clusterUri()).getPort();
    }

    /** Whether it has a route to {@code other}. */
    boolean hasRouteTo(TestServer other) {
        ServersView others = broker.view().servers();
        return broker.isRunning()
                && others != null
                && others.routes(false).stream()
                        .anyMatch(route -> route.connection().serverId().equals(other.broker.serverId()));
    }

    /** Skips the delay between route connection attempts, which in virtual time would last until the test advances the clock. */
    void connectRoutesNow() {
        ServersView others = broker.view().servers();
        if (broker.isRunning() && others != null) {
            others.connectRoutesNow();
        }
    }

    /** Stops the server without notifying its clients or writing to its store again. */
    void kill() {
        isOpen = false;
        log.killed();
        clients.forEach(channel -> channel.close().awaitUninterruptibly());
        DetachableDisk detachable = disk;
        if (detachable != null) {
            detachable.detach();
        }
        broker.stop();
    }

    /**
     * Restarts the stopped server; it rejects clients until {@link #open()}.
     *
     * @param options its previous options, with its ports and routes
     */
    void startAgain(BrokerOptions options) {
        isOpen = false;
        log = new TestLog();
        broker = run(options);
    }

    /** Starts accepting clients. */
    void open() {
        isOpen = true;
    }

    @Override
    public void close() {
        broker.stop();
        remove(folder);
    }

    private static void remove(@Nullable Path folder) {
        if (folder == null) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove the streams of a test from " + folder + ": " + e, e);
        }
    }
}
