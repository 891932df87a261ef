package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.cluster.ServerPool;
import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.UrlAuthority;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maintains the connection to a hub, or to one of its servers. Owned by the loop of {@link LeafNodes}, unless a method says otherwise. */
final class LeafRemote extends ServerPool {
    private static final int PORT_MAX = 65_535;

    private final LeafNodes nodes;
    private final Account account;
    private volatile RemoteSetup setup;
    /** The latest connection, from the moment its socket is open. */
    private @Nullable PeerConnection connection;
    /** Why the remote was stopped; null while it runs. */
    private @Nullable CloseReason end;

    LeafRemote(LeafNodes nodes, RemoteSetup setup, Account account) {
        super(
                urlsOf(setup.options(), nodes.host().random()),
                nodes.dialers(),
                nodes.options().reconnect().toNanos(),
                false);
        this.nodes = nodes;
        this.setup = setup;
        this.account = account;
    }

    private static List<ServerUrl> urlsOf(LeafRemoteOptions options, RandomGenerator random) {
        List<ServerUrl> urls =
                options.urls().stream().map(ServerUrl::withLeafNodePort).toList();
        return options.shuffles() ? shuffled(urls, random) : urls;
    }

    private static List<ServerUrl> shuffled(List<ServerUrl> urls, RandomGenerator random) {
        List<ServerUrl> left = new ArrayList<>(urls);
        List<ServerUrl> shuffled = new ArrayList<>();
        while (!left.isEmpty()) {
            shuffled.add(left.remove(random.nextInt(left.size())));
        }
        return shuffled;
    }

    // ---- life cycle; any thread ----

    void start() {
        nodes.host().owner().run(() -> dialer().start(0));
    }

    /** Applies new certificates to future connections, and makes a new compression known. */
    void use(RemoteSetup changed) {
        setup = changed;
    }

    /** Stops dialing, and closes the connection, also one that is still being opened. */
    void stop(CloseReason reason) {
        nodes.host().owner().run(() -> {
            end = reason;
            dialer().stop();
            closeIfStopped();
        });
    }

    /** Takes note of a new connection, once it can be closed. */
    void attach(PeerConnection made) {
        nodes.host().owner().run(() -> {
            connection = made;
            closeIfStopped();
        });
    }

    private void closeIfStopped() {
        if (connection != null && end != null) {
            connection.requestClose(end);
        }
    }

    // ---- queries of the connection; any thread ----

    RemoteSetup setup() {
        return setup;
    }

    LeafRemoteOptions options() {
        return setup.options();
    }

    Account account() {
        return account;
    }

    /** The common limits of leaf node connections, with this remote's timeout for the first INFO. */
    PeerLimits limits(PeerLimits all) {
        Duration first = options().firstInfoTimeout();
        return first == null ? all : all.withHandshakeNanos(all.handshakeNanos() + first.toNanos());
    }

    /** The key that signs the nonce; null for none. */
    @Nullable
    NKey key() {
        return setup.key();
    }

    /** The user JWT of this server; empty for none. */
    String jwt() {
        CredentialsFile credentials = setup.credentials();
        return credentials == null ? "" : credentials.jwt();
    }

    boolean wantsTls() {
        return options().tls() != null
                || "tls".equalsIgnoreCase(url().scheme())
                || "wss".equalsIgnoreCase(url().scheme());
    }

    /** Whether the TLS handshake comes before the other server's INFO. Only a listener has a fallback. */
    boolean beginsWithTls() {
        if (url().isWebSocket()) {
            return wantsTls();
        }
        TlsOptions wanted = options().tls();
        return wanted != null && wanted.handshakeFirst().mode() != HandshakeFirst.Mode.OFF;
    }

    /** The WebSocket URI; null if the remote does not use WebSocket. */
    @Nullable
    URI webSocket() {
        ServerUrl url = url();
        if (!url.isWebSocket()) {
            return null;
        }
        String path = ("/" + url.path() + "/leafnode").replaceAll("/+", "/");
        try {
            // The URL holds its path decoded.
            String encoded = new URI(null, null, path, null).normalize().toASCIIString();
            return new URI(url.scheme().toLowerCase(Locale.ROOT) + "://" + UrlAuthority.join(url.host(), url.port())
                    + encoded);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("The remote \"" + url + "\" is not a valid URL", e);
        }
    }

    void startTls(PeerConnection connection) {
        connection.startTls(setup.tls(), expected(), port());
    }

    /** The hub has advertised the addresses of its cluster. */
    void discovered(List<String> addresses) {
        if (options().ignoresDiscovered()) {
            return;
        }
        List<ServerUrl> valid = addresses.stream()
                .flatMap(address -> Stream.ofNullable(urlOf(address)))
                .toList();
        for (ServerUrl url : replaceDiscovered(valid)) {
            nodes.host().log().debug("Leafnode may also connect to " + UrlAuthority.join(url.host(), url.port()));
        }
    }

    /** The URL of an advertised server; null if {@code address} is invalid. */
    private @Nullable ServerUrl urlOf(String address) {
        String problem;
        try {
            ServerUrl url = ServerUrl.parse(url().scheme() + "://" + address);
            if (url.port() > 0 && url.port() <= PORT_MAX) {
                return url.withLogin(url().login());
            }
            problem = "has a missing or invalid port";
        } catch (IllegalArgumentException e) {
            problem = String.valueOf(e.getMessage());
        }
        nodes.host()
                .log()
                .warn("Leafnode does not use the address " + Subjects.quote(address) + " that \"" + url()
                        + "\" advertises: it " + problem);
        return null;
    }

    // ---- the dialer ----

    @Override
    public Duration dialTimeout() {
        return Objects.requireNonNullElse(options().dialTimeout(), super.dialTimeout());
    }

    @Override
    public @Nullable HttpProxyOptions proxy() {
        return options().proxy();
    }

    @Override
    public void connected(PeerSocket socket) {
        nodes.opened(socket, this);
    }

    @Override
    protected boolean reportFailure(int attempts, String why) {
        nodes.host()
                .log()
                .write(
                        dialer().levelOfFailure(),
                        "Error trying to connect as leafnode to remote server \"" + url() + "\" (attempt " + attempts
                                + "): " + why);
        return true;
    }
}
