package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.TlsDialer;
import io.netty.util.NetUtil;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps up the connection to a hub, or to one server of several. Owned by the loop of {@link LeafNodes}, but for what says otherwise. */
final class LeafRemote implements Dialer.Target {
    private static final int PORT_MAX = 65_535;

    private final LeafNodes nodes;
    private final LeafRemoteOptions options;
    private final Account account;
    private final @Nullable CredentialsFile credentials;
    private final @Nullable NKey key;
    private volatile TlsDialer tls;
    private final Dialer dialer;
    private final List<ServerUrl> configured;
    private volatile List<ServerUrl> urls;
    private volatile ServerUrl current;
    private volatile long postponedNanos;
    private boolean isConnected;

    /** @param credentials what the file holds that the options name; null for none */
    LeafRemote(
            LeafNodes nodes,
            LeafRemoteOptions options,
            Account account,
            @Nullable CredentialsFile credentials,
            TlsDialer tls) {
        this.nodes = nodes;
        this.options = options;
        this.account = account;
        this.credentials = credentials;
        String seed = credentials == null ? options.seed() : credentials.seed();
        this.key = seed == null ? null : NKey.ofSeed(seed);
        this.tls = tls;
        this.configured = options.shuffles() ? shuffled(options.urls(), nodes.random()) : options.urls();
        this.urls = List.copyOf(configured);
        this.current = urls.get(0);
        this.dialer = nodes.dialer(this);
    }

    private static List<ServerUrl> shuffled(List<ServerUrl> urls, RandomGenerator random) {
        List<ServerUrl> left = new ArrayList<>(urls);
        List<ServerUrl> shuffled = new ArrayList<>();
        while (!left.isEmpty()) {
            shuffled.add(left.remove(random.nextInt(left.size())));
        }
        return shuffled;
    }

    Dialer dialer() {
        return dialer;
    }

    // ---- what the connection asks; any thread ----

    LeafRemoteOptions options() {
        return options;
    }

    Account account() {
        return account;
    }

    /** The address that was connected to last. */
    ServerUrl url() {
        return current;
    }

    /** The limits of all leaf node connections, with the time that this hub has for its first line. */
    PeerLimits limits(PeerLimits all) {
        Duration first = options.firstInfoTimeout();
        return first == null
                ? all
                : new PeerLimits(all.link(), all.pingNanos(), all.pingMax(), all.handshakeNanos() + first.toNanos());
    }

    /** What this server signs with; null if it does not. */
    @Nullable
    NKey key() {
        return key;
    }

    /** The token that says who this server is; empty for none. */
    String jwt() {
        return credentials == null ? "" : credentials.jwt();
    }

    /** Takes over other certificates, for the connections from now on. */
    void use(TlsDialer changed) {
        tls = changed;
    }

    boolean wantsTls() {
        return options.tls() != null || "tls".equals(current.scheme()) || "wss".equals(current.scheme());
    }

    /** Whether the TLS handshake comes before the other server has said who it is. Only a listener has a fallback. */
    boolean beginsWithTls() {
        if (current.isWebSocket()) {
            return wantsTls();
        }
        TlsOptions wanted = options.tls();
        return wanted != null && wanted.handshakeFirst().mode() != HandshakeFirst.Mode.OFF;
    }

    /** Where to ask for a WebSocket; null without. */
    @Nullable
    URI webSocket() {
        return current.isWebSocket() ? URI.create(current + "/leafnode") : null;
    }

    void startTls(PeerConnection connection) {
        ServerUrl url = current;
        connection.startTls(tls, certificateNameOf(url), url.port());
    }

    /** A hub tells of its cluster by addresses, while certificates hold names: that of a configured server is good for all. */
    private String certificateNameOf(ServerUrl url) {
        if (configured.contains(url) || !isAddress(url.host())) {
            return url.host();
        }
        return configured.stream()
                .map(ServerUrl::host)
                .filter(host -> !isAddress(host))
                .findFirst()
                .orElse(url.host());
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** The other server has told where the servers of its cluster are. */
    void discovered(List<String> addresses) {
        if (options.ignoresDiscovered()) {
            return;
        }
        List<ServerUrl> before = urls;
        List<ServerUrl> all = new ArrayList<>(configured);
        for (String address : addresses) {
            ServerUrl url = urlOf(address);
            if (url != null && all.stream().noneMatch(known -> known.isAt(url))) {
                all.add(url);
            }
        }
        urls = List.copyOf(all);
        all.stream()
                .filter(url -> !before.contains(url))
                .forEach(url -> nodes.log().debug("Leafnode may also connect to " + url.host() + ":" + url.port()));
    }

    /** The way to a server that the other one has told of; null if {@code address} is of no use. */
    private @Nullable ServerUrl urlOf(String address) {
        String problem;
        try {
            ServerUrl url = ServerUrl.parse(current.scheme() + "://" + address);
            if (url.port() > 0 && url.port() <= PORT_MAX) {
                return url.withLogin(current.login());
            }
            problem = "has no port, or no valid one";
        } catch (IllegalArgumentException e) {
            problem = String.valueOf(e.getMessage());
        }
        nodes.log()
                .warn("Leafnode does not use the address " + Subjects.quote(address) + " that \"" + current
                        + "\" advertises: it " + problem);
        return null;
    }

    /** The next attempt has to wait for so long. */
    void postpone(long nanos) {
        postponedNanos = nanos;
    }

    // ---- the dialer ----

    @Override
    public String host() {
        return current.host();
    }

    @Override
    public int port() {
        return current.port();
    }

    @Override
    public Duration dialTimeout() {
        return Objects.requireNonNullElse(options.dialTimeout(), Dialer.Target.super.dialTimeout());
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public void connected(PeerSocket socket) {
        nodes.opened(socket, this);
    }

    /** There is a socket, or there is none any more. */
    void connected(boolean nowConnected) {
        isConnected = nowConnected;
        if (!nowConnected) {
            next();
            long pause = postponedNanos;
            postponedNanos = 0;
            if (pause > 0) {
                dialer.start(pause);
            } else {
                dialer.restart();
            }
        }
    }

    @Override
    public boolean failed(int attempts, String why) {
        nodes.log()
                .error("Error trying to connect as leafnode to remote server \"" + current + "\" (attempt " + attempts
                        + "): " + why);
        next();
        return true;
    }

    /** The other servers have their turn, too. */
    private void next() {
        List<ServerUrl> all = urls;
        current = all.get((all.indexOf(current) + 1) % all.size());
    }
}
