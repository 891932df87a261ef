package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.auth.PinnedKeys;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.PeerDecoder;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What all connections to other servers share. Thread-safe. */
public final class PeerHost {
    private final BrokerClock clock;
    private final ServerLog log;
    private final RandomGenerator random;
    private final LongSupplier ids;
    private final Executor slowLogins;
    private final PeerStatistics statistics = new PeerStatistics();
    private final InterestMemory interestMemory =
            new InterestMemory(Runtime.getRuntime().maxMemory() / 2);
    private final Map<LoopContext, PeerDecoder> decoders = new ConcurrentHashMap<>();

    /**
     * What they share.
     *
     * @param random a source that may be used from several threads
     * @param ids gives numbers to connections, clients included
     * @param slowLogins checks passwords that take long
     */
    public PeerHost(BrokerClock clock, ServerLog log, RandomGenerator random, LongSupplier ids, Executor slowLogins) {
        this.clock = clock;
        this.log = log;
        this.random = random;
        this.ids = ids;
        this.slowLogins = slowLogins;
    }

    long nextId() {
        return ids.getAsLong();
    }

    InterestMemory interestMemory() {
        return interestMemory;
    }

    /** The decoder that the connections of {@code loop} share. */
    public PeerDecoder decoderOf(LoopContext loop) {
        return decoders.computeIfAbsent(loop, each -> new PeerDecoder());
    }

    /** Counts the traffic of all connections. */
    public PeerStatistics statistics() {
        return statistics;
    }

    /** Where passwords are checked that take long. */
    public Executor slowLogins() {
        return slowLogins;
    }

    /** The broker's clock. */
    public BrokerClock clock() {
        return clock;
    }

    /** The server's log. */
    public ServerLog log() {
        return log;
    }

    /** Chance, for several threads. */
    public RandomGenerator random() {
        return random;
    }

    /**
     * After a reload of TLS: ends the connections whose keys are no longer pinned. A handshake that is under way goes by the old pins, so it is
     * ended, too.
     *
     * @param kind as the connections were made with
     */
    public void closeUnpinned(String kind, @Nullable TlsOptions before, @Nullable TlsOptions now) {
        PinnedKeys pinned = PinnedKeys.of(now);
        if (pinned.equals(PinnedKeys.of(before))) {
            return;
        }
        for (PeerConnection connection : statistics.open(kind)) {
            connection.loop().run(() -> {
                TlsInfo handshake = connection.tls();
                if (!pinned.allows(handshake == null ? List.of() : handshake.peerCertificates())) {
                    connection.tlsFailed("certificate not pinned", false);
                }
            });
        }
    }
}
