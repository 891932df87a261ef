package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.PasswordChecks;
import dev.natsbroker.broker.auth.PinnedKeys;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.PeerDecoder;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.transport.Network;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The services that all connections to other servers share. Thread-safe. */
public final class PeerHost {
    private static final String NAME_CHARACTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private final Accounts accounts;
    private final Network network;
    private final BrokerClock clock;
    private final ServerLog log;
    private final RandomGenerator random;
    private final LongSupplier ids;
    private final PasswordChecks passwords;
    private final PeerStatistics statistics = new PeerStatistics();
    private final InterestMemory interestMemory;
    private final Map<LoopContext, PeerDecoder> decoders = new ConcurrentHashMap<>();
    private final Map<LoopContext, S2Encoder> encoders = new ConcurrentHashMap<>();

    /**
     * Creates the shared services.
     *
     * @param random a thread-safe random generator
     * @param ids generates connection IDs, shared with clients
     * @param passwords runs expensive password checks
     */
    public PeerHost(
            Accounts accounts,
            Network network,
            BrokerClock clock,
            ServerLog log,
            RandomGenerator random,
            LongSupplier ids,
            PasswordChecks passwords) {
        this.accounts = accounts;
        this.interestMemory = new InterestMemory(accounts.heap().max(), accounts.heap());
        this.network = network;
        this.clock = clock;
        this.log = log;
        this.random = random;
        this.ids = ids;
        this.passwords = passwords;
    }

    long nextId() {
        return ids.getAsLong();
    }

    InterestMemory interestMemory() {
        return interestMemory;
    }

    /** The decoder that the connections of {@code loop} share. */
    PeerDecoder decoderOf(LoopContext loop) {
        return decoders.computeIfAbsent(loop, each -> new PeerDecoder());
    }

    /** The encoder that the compressed connections of {@code loop} share. */
    S2Encoder encoderOf(LoopContext loop) {
        return encoders.computeIfAbsent(loop, each -> new S2Encoder());
    }

    /** After a reload, applies the configured compression to the connections of this {@code kind}. */
    public void reloadCompression(String kind) {
        statistics.open(kind).forEach(connection -> connection.loop().run(connection.compression()::reload));
    }

    /** Counts the traffic of all connections. */
    public PeerStatistics statistics() {
        return statistics;
    }

    /** The executor for expensive password checks. */
    public PasswordChecks passwords() {
        return passwords;
    }

    /** The accounts of this server. */
    public Accounts accounts() {
        return accounts;
    }

    /** Opens the sockets. */
    public Network network() {
        return network;
    }

    /** The event loop that owns the dialers, and the sets of servers and clusters. */
    public LoopContext owner() {
        return network.contexts().get(0);
    }

    /** The broker's clock. */
    public BrokerClock clock() {
        return clock;
    }

    /** The server's log. */
    public ServerLog log() {
        return log;
    }

    /** A thread-safe random generator. */
    public RandomGenerator random() {
        return random;
    }

    /** A random text of letters and digits. */
    public String randomName(int length) {
        StringBuilder name = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            name.append(NAME_CHARACTERS.charAt(random.nextInt(NAME_CHARACTERS.length())));
        }
        return name.toString();
    }

    /**
     * After a TLS reload, closes the connections whose keys are no longer pinned. Connections with a handshake in progress use the old pins,
     * so they are closed too.
     *
     * @param kind the kind that the connections were created with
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
