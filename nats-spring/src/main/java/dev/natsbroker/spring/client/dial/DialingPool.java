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
import java.util.concurrent.ConcurrentHashMap;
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
    /** The hosts that only a greeting has named. It precedes TLS, so anybody on the way may have written it. */
    private final Set<String> unconfirmed = ConcurrentHashMap.newKeySet();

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
        if (current == null || !options().isTLSRequired()) {
            return servers.acceptDiscoveredUrls(urls);
        }
        return current.announces(parsed(urls));
    }

    private static List<NatsUri> parsed(List<String> urls) {
        List<NatsUri> valid = new ArrayList<>();
        for (String url : urls) {
            try {
                valid.add(new NatsUri(url));
            } catch (URISyntaxException e) {
                // jnats skips it too.
            }
        }
        return valid;
    }

    private static String nameOf(NatsUri server) {
        return CertifiedNames.canonical(ServerUrls.readable(server.getHost()));
    }

    private static String addressOf(NatsUri server) {
        return server.getHost() + ":" + server.getPort();
    }

    private boolean hasNews(List<NatsUri> urls) {
        List<String> known = servers.getServerList();
        return !options().isIgnoreDiscoveredServers()
                && urls.stream()
                        .map(DialingPool::addressOf)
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
            current.succeeded();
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
        private final boolean isUnconfirmed;
        private final ReentrantLock lock = new ReentrantLock();
        private boolean trusted;
        private boolean isConnected;
        private @Nullable List<NatsUri> announced;
        /** They came over TLS if the attempt succeeds without another handshake. Until then, they may be the greeting of the next address. */
        private List<NatsUri> sinceHandshake = List.of();

        private Attempt(NatsUri server) {
            this.server = server;
            this.isConfigured = options().getNatsServerUris().stream().anyMatch(server::equivalent);
            this.isUnconfirmed = !isConfigured && unconfirmed.contains(nameOf(server));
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

        /** The name for a check that takes only one. */
        String nameToProve() {
            return isUnconfirmed ? expectedNames().iterator().next() : serverName();
        }

        void beginHandshake() {
            lock.lock();
            try {
                sinceHandshake = List.of();
            } finally {
                lock.unlock();
            }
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
            if (!isUnconfirmed) {
                names.add(nameOf(server));
            }
            if (!isConfigured) {
                String proven = provenName;
                if (proven != null && server.hostIsIpAddress()) {
                    names.add(proven);
                }
                options().getNatsServerUris().forEach(configured -> names.add(nameOf(configured)));
            }
            names.addAll(Objects.requireNonNull(check).otherNames());
            return names;
        }

        private String describe(Set<String> expected, CertifiedNames certified) {
            String remedy = isUnconfirmed
                    ? "This server was announced only before the TLS handshake, so its own name does not count. Add it to"
                            + " the connection's servers, or add the expected name to its subject alternative names. "
                    : "Connect with a name that the certificate has, or add the expected name to its subject"
                            + " alternative names. ";
            return ("The certificate of " + server.getHost() + ":" + server.getPort() + " is for " + certified
                            + ", not for " + String.join(" or ", expected)
                            + ". " + remedy
                            + Objects.requireNonNull(check).remedy())
                    .trim();
        }

        /**
         * Returns whether any of the servers is new. Keeps those that arrive before the handshake until this one has proved its name, so that
         * another host cannot replace the known servers.
         */
        private boolean announces(List<NatsUri> urls) {
            lock.lock();
            try {
                sinceHandshake = urls;
                if (!trusted) {
                    announced = urls;
                    return hasNews(urls);
                }
                boolean hasNews = accept(urls);
                if (isConnected || options().isTlsFirst() || server.getScheme().equals("wss")) {
                    confirm();
                }
                return hasNews;
            } finally {
                lock.unlock();
            }
        }

        /** Takes only hosts and ports: a scheme could turn TLS or its checks off, and a login would replace the application's. */
        private boolean accept(List<NatsUri> urls) {
            List<String> known = parsed(servers.getServerList()).stream()
                    .map(DialingPool::nameOf)
                    .toList();
            urls.stream()
                    .map(DialingPool::nameOf)
                    .filter(name -> !known.contains(name))
                    .forEach(unconfirmed::add);
            // jnats would apply the first scheme among the configured URLs, which may be weaker than this server's.
            boolean isUniform = options().getNatsServerUris().stream()
                    .allMatch(configured -> configured.getScheme().equals(server.getScheme()));
            String scheme = isUniform ? "" : server.getScheme() + "://";
            return servers.acceptDiscoveredUrls(
                    urls.stream().map(url -> scheme + addressOf(url)).toList());
        }

        private void confirm() {
            sinceHandshake.forEach(url -> unconfirmed.remove(nameOf(url)));
        }

        private void succeeded() {
            lock.lock();
            try {
                trust();
                isConnected = true;
                confirm();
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
                    accept(announced);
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
