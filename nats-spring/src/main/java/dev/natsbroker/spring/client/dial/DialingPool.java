package dev.natsbroker.spring.client.dial;

import dev.natsbroker.spring.client.wire.AnnouncementReader;
import io.nats.client.Options;
import io.nats.client.ServerPool;
import io.nats.client.impl.NatsServerPool;
import io.nats.client.support.NatsUri;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one connection, and the names that the one being tried may prove. The application's pool, or else that of jnats, still chooses
 * the server. Thread-safe.
 */
final class DialingPool implements ServerPool, AnnouncementReader {
    private final @Nullable ServerPool ofApplication;
    private final ServerPool servers;
    private final @Nullable NameCheck check;
    /** The hosts that only a greeting has named. It precedes TLS, so anybody on the way may have written it. */
    private final Set<String> unconfirmed = ConcurrentHashMap.newKeySet();

    /** Keeps a greeting from replacing a later announcement. */
    private final Object lock = new Object();

    private volatile @Nullable Options options;
    private volatile @Nullable Attempt attempt;
    /** The name that a server has proved last. The addresses that it announces may prove it too. */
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
    @SuppressWarnings("ReferenceEquality")
    public void readFrom(Options ofConnection, Supplier<List<String>> announced) {
        Attempt current = attempt;
        if (current != null && ofConnection == options) {
            current.announced = announced;
        }
    }

    @Override
    public boolean acceptDiscoveredUrls(List<String> discovered) {
        return acceptDiscoveredUrls(discovered, null);
    }

    /** With TLS, jnats passes on only what has come after the handshake. It leaves out the names that need an escape. */
    @Override
    public boolean acceptDiscoveredUrls(List<String> discovered, @Nullable NatsUri origin) {
        Attempt current = attempt;
        List<String> skipped = current == null ? List.of() : current.announced.get();
        List<NatsUri> urls =
                parsed(Stream.concat(discovered.stream(), skipped.stream().filter(ServerUrls::needsEscape))
                        .toList());
        synchronized (lock) {
            urls.forEach(url -> unconfirmed.remove(nameOf(url)));
            return accept(urls, origin);
        }
    }

    /** Servers before nats-server 2.12 announce the others only in the greeting, which jnats ignores if TLS follows it. */
    private void acceptGreeting(Attempt succeeded) {
        synchronized (lock) {
            List<NatsUri> urls = parsed(succeeded.announced.get());
            List<String> known = parsed(servers.getServerList()).stream()
                    .map(DialingPool::nameOf)
                    .toList();
            urls.stream()
                    .map(DialingPool::nameOf)
                    .filter(name -> !known.contains(name))
                    .forEach(unconfirmed::add);
            if (!urls.isEmpty()) {
                accept(urls, succeeded.server);
            }
        }
    }

    /** Takes only hosts and ports: a scheme could turn TLS or its checks off, and a login would replace the application's. */
    private boolean accept(List<NatsUri> urls, @Nullable NatsUri origin) {
        List<String> addresses =
                urls.stream().map(url -> url.getHost() + ":" + url.getPort()).toList();
        // With an origin, the pool of jnats would skip a subclass that overrides only the method without one.
        return ofApplication == null
                ? servers.acceptDiscoveredUrls(addresses, origin)
                : servers.acceptDiscoveredUrls(addresses);
    }

    private static List<NatsUri> parsed(List<String> urls) {
        List<NatsUri> valid = new ArrayList<>();
        for (String url : urls) {
            try {
                valid.add(new NatsUri(ServerUrls.forClient(url)));
            } catch (URISyntaxException e) {
                // jnats skips it too.
            }
        }
        return valid;
    }

    private static String nameOf(NatsUri server) {
        return CertifiedNames.canonical(ServerUrls.readable(server.getHost()));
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
        servers.connectSucceeded(original(server));
        Attempt current = attempt;
        if (current != null && options().isTLSRequired()) {
            acceptGreeting(current);
        }
    }

    @Override
    public void connectFailed(NatsUri server) {
        servers.connectFailed(original(server));
    }

    @Override
    public void serverRejected(NatsUri server) {
        servers.serverRejected(original(server));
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
        if (server == null) {
            return null;
        }
        if (ServerUrls.readable(server.getHost()).equals(server.getHost())) {
            // jnats would send the name as SNI in the case in which it was written.
            String name = server.getTlsHost().toLowerCase(Locale.ROOT);
            return server.hostIsIpAddress() || name.equals(server.getTlsHost()) ? server : server.withTlsHost(name);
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
        /** The servers in the connection's latest INFO; none if its data port is not ours. */
        private volatile Supplier<List<String>> announced = List::of;

        private Attempt(NatsUri server) {
            this.server = server;
            this.isConfigured = options().getNatsServerUris().stream().anyMatch(server::equivalent);
            this.isUnconfirmed = !isConfigured && unconfirmed.contains(nameOf(server));
        }

        boolean mustProveName() {
            return check != null
                    && check.enabled()
                    && !server.getScheme().equals("opentls")
                    && !check.ownServers().contains(server.toString());
        }

        /** The name to ask the server for; an address if there is none. */
        String serverName() {
            return CertifiedNames.canonical(
                    Objects.requireNonNullElse(options().getTlsServerName(), server.getTlsHost()));
        }

        /** The name for a check that takes only one. */
        String nameToProve() {
            return isUnconfirmed ? expectedNames().iterator().next() : serverName();
        }

        void verify(CertifiedNames certified) throws NameMismatchException {
            Set<String> expected = expectedNames();
            String proven =
                    expected.stream().filter(certified::includes).findFirst().orElse(null);
            if (proven == null) {
                NameMismatchException failure = new NameMismatchException(describe(expected, certified));
                mismatch = failure;
                throw failure;
            }
            if (!CertifiedNames.isAddress(proven)) {
                provenName = CertifiedNames.canonical(proven);
            }
        }

        private Set<String> expectedNames() {
            String forAll = options().getTlsServerName();
            if (forAll != null) {
                return Set.of(forAll);
            }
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

        @Override
        public @Nullable String getConnectUserInfo() {
            return original.getConnectUserInfo();
        }

        @Override
        public NatsUri reHost(String address) throws URISyntaxException {
            return original.reHost(address).withTlsHost(getHost());
        }

        @Override
        public String toRedactedString() {
            return ServerUrls.readable(original.toRedactedString());
        }

        @Override
        public String toString() {
            return ServerUrls.readable(original.toString());
        }
    }
}
