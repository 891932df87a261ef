package dev.natsbroker.spring.client.dial;

import io.nats.client.Options;
import io.nats.client.ServerPool;
import io.nats.client.impl.NatsServerPool;
import io.nats.client.support.NatsUri;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one connection, and the names that the one being tried may prove. The application's pool, or else that of jnats, still chooses
 * the server. Thread-safe.
 */
final class DialingPool implements ServerPool {
    private final @Nullable ServerPool ofApplication;
    private final ServerPool servers;
    private final @Nullable NameCheck check;
    private volatile @Nullable Options options;
    private volatile @Nullable Attempt attempt;
    /** The name that a server has proved last. The addresses that it announces may prove it too, and get it as SNI. */
    private volatile @Nullable String provenName;

    private volatile @Nullable NameMismatchException mismatch;

    DialingPool(@Nullable ServerPool given, @Nullable NameCheck check) {
        this.ofApplication = given instanceof DialingPool earlier ? earlier.ofApplication : given;
        this.servers = ofApplication == null ? new NatsServerPool() : ofApplication;
        this.check = check;
    }

    /** The server that jnats is trying, or is connected to. */
    Attempt attempt() throws SSLException {
        Attempt current = attempt;
        if (current == null) {
            throw new SSLException(
                    "The server's name cannot be verified, because these options were copied from another"
                            + " connection and got a new server pool. Give them their own SSLContext too");
        }
        return current;
    }

    @Nullable
    NameMismatchException mismatch() {
        return mismatch;
    }

    /** A connection that is made from the options of the first one gets this pool too. It must not change the first one's servers or limits. */
    @Override
    public void initialize(Options given) {
        if (options == null) {
            options = given;
            servers.initialize(given);
        }
    }

    private Options options() {
        return Objects.requireNonNull(options);
    }

    @Override
    public boolean acceptDiscoveredUrls(List<String> discovered) {
        List<String> urls = discovered.stream().map(ServerUrls::forClient).toList();
        Attempt current = attempt;
        return current != null && current.holdsBack(urls) ? hasNews(urls) : servers.acceptDiscoveredUrls(urls);
    }

    private boolean hasNews(List<String> urls) {
        List<String> known = servers.getServerList();
        return !options().isIgnoreDiscoveredServers()
                && urls.stream()
                        .anyMatch(url ->
                                known.stream().noneMatch(old -> old.endsWith("/" + url) || old.endsWith("@" + url)));
    }

    @Override
    public @Nullable NatsUri peekNextServer() {
        return unescaped(servers.peekNextServer());
    }

    @Override
    public @Nullable NatsUri nextServer() {
        NatsUri next = unescaped(servers.nextServer());
        if (next != null) {
            attempt = new Attempt(next);
        }
        return next;
    }

    @Override
    @Deprecated
    public @Nullable List<String> resolveHostToIps(String host) {
        return resolveHostToIps(host, false, false);
    }

    /** IPv4 comes first, so that a network which drops IPv6 costs no timeout. Like the Go client, it shuffles the addresses. */
    @Override
    public @Nullable List<String> resolveHostToIps(String host, boolean maxOneResult, boolean includeIpv6) {
        if (ofApplication != null || maxOneResult) {
            return servers.resolveHostToIps(host, maxOneResult, includeIpv6);
        }
        List<String> addresses =
                new ArrayList<>(Objects.requireNonNullElse(servers.resolveHostToIps(host, false, true), List.of()));
        if (!options().isNoRandomize()) {
            Collections.shuffle(addresses);
        }
        // jnats fails on the zone of a link-local address unless it has only letters and digits.
        return Stream.concat(
                        addresses.stream().filter(ip -> !ip.contains(":")),
                        addresses.stream().filter(ip -> ip.contains(":") && ip.matches("[\\p{Alnum}:%]+")))
                .toList();
    }

    @Override
    public void connectSucceeded(NatsUri server) {
        mismatch = null;
        Attempt current = attempt;
        if (current != null) {
            current.trust();
        }
        servers.connectSucceeded(original(server));
    }

    @Override
    public void connectFailed(NatsUri server) {
        servers.connectFailed(original(server));
    }

    @Override
    public List<String> getServerList() {
        return servers.getServerList().stream().map(ServerUrls::readable).toList();
    }

    @Override
    public boolean hasSecureServer() {
        return servers.hasSecureServer();
    }

    private static @Nullable NatsUri unescaped(@Nullable NatsUri server) {
        if (server == null || ServerUrls.readable(server.getHost()).equals(server.getHost())) {
            return server;
        }
        try {
            return new UnescapedUri(server);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("jnats rejects a URL that it has parsed, of " + server.getHost());
        }
    }

    private static NatsUri original(NatsUri server) {
        return server instanceof UnescapedUri unescaped ? unescaped.original : server;
    }

    /** One server of the pool, while jnats tries its addresses. */
    final class Attempt {
        private final NatsUri server;
        private final boolean isConfigured;
        private final ReentrantLock lock = new ReentrantLock();
        private boolean trusted;
        private @Nullable List<String> announced;

        private Attempt(NatsUri server) {
            this.server = server;
            this.isConfigured = options().getNatsServerUris().stream().anyMatch(server::equivalent);
            this.trusted = !mustProveName();
        }

        boolean mustProveName() {
            return check != null
                    && check.enabled()
                    && !server.getScheme().equals("opentls")
                    && !check.ownServers().contains(server.toString());
        }

        /** The name to ask the server for; an address if there is none. */
        String serverName() {
            String proven = provenName;
            return !isConfigured && server.hostIsIpAddress() && proven != null
                    ? proven
                    : CertifiedNames.canonical(server.getHost());
        }

        void verify(CertifiedNames certified) throws NameMismatchException {
            Set<String> expected = expectedNames();
            String proven =
                    expected.stream().filter(certified::includes).findFirst().orElse(null);
            if (proven == null) {
                NameMismatchException failure = new NameMismatchException(describe(expected, certified));
                mismatch = failure;
                forgetAnnounced();
                throw failure;
            }
            if (!CertifiedNames.isAddress(proven)) {
                provenName = CertifiedNames.canonical(proven);
            }
            trust();
        }

        private Set<String> expectedNames() {
            Set<String> names = new LinkedHashSet<>();
            names.add(CertifiedNames.canonical(server.getHost()));
            if (!isConfigured) {
                names.add(serverName());
                for (NatsUri configured : options().getNatsServerUris()) {
                    names.add(CertifiedNames.canonical(ServerUrls.readable(configured.getHost())));
                }
            }
            names.addAll(Objects.requireNonNull(check).otherNames());
            return names;
        }

        private String describe(Set<String> expected, CertifiedNames certified) {
            return ("The certificate of " + server.getHost() + ":" + server.getPort() + " is for " + certified
                            + ", not for " + String.join(" or ", expected)
                            + ". Connect with a name that the certificate has, or add the expected name to its subject"
                            + " alternative names. "
                            + Objects.requireNonNull(check).remedy())
                    .trim();
        }

        /**
         * Keeps the servers that arrive before the handshake until this one has proved its name. Otherwise another host could announce itself
         * under its own name, and get the login at the next attempt.
         */
        private boolean holdsBack(List<String> urls) {
            lock.lock();
            try {
                if (!trusted) {
                    announced = urls;
                }
                return !trusted;
            } finally {
                lock.unlock();
            }
        }

        /** The next address of the same name may prove it, and announce nothing. */
        private void forgetAnnounced() {
            lock.lock();
            try {
                announced = null;
            } finally {
                lock.unlock();
            }
        }

        private void trust() {
            lock.lock();
            try {
                trusted = true;
                if (announced != null) {
                    servers.acceptDiscoveredUrls(announced);
                    announced = null;
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Gives jnats the real name of an escaped host, to resolve and to connect to. */
    private static final class UnescapedUri extends NatsUri {
        private final NatsUri original;

        UnescapedUri(NatsUri original) throws URISyntaxException {
            super(original.getUri());
            this.original = original;
        }

        @Override
        public String getHost() {
            return ServerUrls.readable(original.getHost());
        }

        /** jnats parses this text again to find the login. */
        @Override
        public String toString() {
            return getUserInfo() == null ? ServerUrls.readable(original.toString()) : original.toString();
        }
    }
}
