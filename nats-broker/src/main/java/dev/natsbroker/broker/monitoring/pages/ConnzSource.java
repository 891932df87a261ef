package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClientSnapshot.SubscriptionSnapshot;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Paging;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.NamelessCertificates;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects {@link Connz} from a running broker. Thread-safe. */
public final class ConnzSource {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;

    private final BrokerView view;

    public ConnzSource(BrokerView view) {
        this.view = view;
    }

    public Connz read(ConnzOptions options) {
        Instant now = view.now();
        if (!options.account().isEmpty() && view.accounts().find(options.account()) == null) {
            return new Connz("", now, 0, 0, options.offset(), options.limit(), options.search(), null);
        }
        List<ConnzRow> open = options.state().includesOpen() ? open(options) : List.of();
        List<ConnzRow> closed = options.state().includesClosed() ? closed(options) : List.of();
        List<ConnzRow> rows = new ArrayList<>(select(open, closed, options));
        rows.sort(options.sort().order(now));
        List<Connz.Connection> page = Paging.page(rows, options.offset(), options.limit()).stream()
                .map(row -> connection(row, options, now))
                .toList();
        return new Connz(
                view.serverId(),
                now,
                page.size(),
                open.size() + closed.size(),
                options.offset(),
                options.limit(),
                options.search(),
                page);
    }

    /** The open connections of the account. */
    private List<ConnzRow> open(ConnzOptions options) {
        boolean withSubscriptions = options.subscriptions() != Query.Subscriptions.NONE
                || !options.subject().isEmpty();
        ServersView servers = view.servers();
        List<LeafFigures> leafNodes = servers == null ? List.of() : servers.leafNodes(withSubscriptions);
        return wanted(
                view.clients().open().stream().map(client -> ConnzRow.open(client.snapshot(withSubscriptions))),
                leafNodes.stream().map(ConnzRow::open),
                options);
    }

    /** The remembered closed connections of the account. */
    private List<ConnzRow> closed(ConnzOptions options) {
        ServersView servers = view.servers();
        List<ClosedLeafNode> leafNodes = servers == null ? List.of() : servers.closedLeafNodes();
        return wanted(
                view.clients().closed().stream().map(ConnzRow::closed),
                leafNodes.stream().map(ConnzRow::closed),
                options);
    }

    private static List<ConnzRow> wanted(Stream<ConnzRow> clients, Stream<ConnzRow> leafNodes, ConnzOptions options) {
        return Stream.concat(clients, leafNodes)
                .filter(row -> isOfAccount(row.client(), options) && isReached(row.client(), options))
                .filter(row -> options.search().isEmpty() || row.contains(options.search()))
                .toList();
    }

    private static boolean isOfAccount(ClientSnapshot client, ConnzOptions options) {
        return options.account().isEmpty() || options.account().equals(client.account());
    }

    private static boolean isReached(ClientSnapshot client, ConnzOptions options) {
        return options.subject().isEmpty()
                || client.subscriptionList().stream()
                        .anyMatch(subscription -> Subjects.collides(subscription.subject(), options.subject()));
    }

    /** Selects the connections of a user or MQTT client, and among them one by id, preferring an open one to a closed one. */
    private static List<ConnzRow> select(List<ConnzRow> open, List<ConnzRow> closed, ConnzOptions options) {
        Stream<ConnzRow> rows = Stream.concat(open.stream(), closed.stream()).filter(row -> isOfClient(row, options));
        return (options.cid() == 0
                        ? rows
                        : rows.filter(row -> row.id() == options.cid()).limit(1))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static boolean isOfClient(ConnzRow row, ConnzOptions options) {
        return (options.user().isEmpty() || options.user().equals(row.client().user()))
                && (options.mqttClient().isEmpty()
                        || options.mqttClient().equals(row.client().mqttClient()));
    }

    private static Connz.Connection connection(ConnzRow row, ConnzOptions options, Instant now) {
        ClientSnapshot client = row.client();
        List<SubscriptionSnapshot> subscriptions = client.subscriptionList();
        SignedUser signed = options.auth() ? client.signed() : null;
        return new Connz.Connection(
                origin(row),
                life(row, now),
                use(client),
                new Connz.Client(client.name(), client.lang(), client.version()),
                tls(client.tls(), options.auth()),
                options.auth() ? user(client) : null,
                options.subscriptions() == Query.Subscriptions.SUBJECTS
                        ? subscriptions.stream()
                                .map(SubscriptionSnapshot::subject)
                                .toList()
                        : List.of(),
                options.subscriptions() == Query.Subscriptions.DETAIL
                        ? subscriptions.stream().map(row::detail).toList()
                        : List.of(),
                signed == null ? null : signed.jwt(),
                signed == null ? null : signed.issuerKey(),
                options.auth() ? nameTag(row) : null,
                signed == null ? List.of() : signed.tags(),
                client.mqttClient(),
                client.proxy() == null ? null : new ProxyKey(client.proxy()));
    }

    /** The name of the account; nats-server leaves the default account's out once the connection is closed. */
    private static @Nullable String nameTag(ConnzRow row) {
        String account = row.client().origin().accountName();
        return row.stop() != null && account.equals(Account.DEFAULT_NAME) ? null : account;
    }

    private static Connz.Origin origin(ConnzRow row) {
        ClientSnapshot.Traffic traffic = row.traffic();
        return row.isLeafNode()
                ? new Connz.Origin(traffic.id(), "Leafnode", "", traffic.ip(), traffic.port())
                : new Connz.Origin(traffic.id(), "Client", traffic.typeName(), traffic.ip(), traffic.port());
    }

    private static Connz.Life life(ConnzRow row, Instant now) {
        ClientSnapshot client = row.client();
        return new Connz.Life(
                client.traffic().start(),
                client.lastActivity(),
                row.stop(),
                row.reason(),
                Durations.text(rounded(client.rttNanos())),
                uptime(row.age(now)),
                uptime(row.idle(now)));
    }

    /** Readings between a microsecond and a millisecond are shown in whole microseconds. */
    private static long rounded(long rttNanos) {
        return rttNanos > MICRO && rttNanos < MILLI ? rttNanos - rttNanos % MICRO : rttNanos;
    }

    private static String uptime(Duration duration) {
        return Durations.uptime(Math.max(0, duration.toNanos()));
    }

    private static Connz.Use use(ClientSnapshot client) {
        ClientSnapshot.Traffic traffic = client.traffic();
        long throttledNanos = traffic.throttle().pausedNanos();
        return new Connz.Use(
                traffic.pendingBytes(),
                traffic.inMessages(),
                traffic.outMessages(),
                traffic.inBytes(),
                traffic.outBytes(),
                traffic.stalls(),
                traffic.throttle().isPaused(),
                throttledNanos == 0 ? "" : Durations.text(throttledNanos),
                client.subscriptions());
    }

    private static Connz.User user(ClientSnapshot client) {
        boolean isDefault = client.account().equals(Account.DEFAULT_NAME);
        return new Connz.User(client.user(), isDefault ? null : client.account());
    }

    static Connz.@Nullable Tls tls(@Nullable TlsInfo tls, boolean withCertificates) {
        if (tls == null) {
            return null;
        }
        List<Connz.PeerCertificate> certificates = withCertificates
                ? tls.peerCertificates().stream().map(ConnzSource::certificate).toList()
                : List.of();
        // Java says TLSv1.3 where Go says 1.3
        return new Connz.Tls(tls.version().replace("TLSv", ""), tls.cipherSuite(), certificates, tls.first());
    }

    private static Connz.PeerCertificate certificate(X509Certificate certificate) {
        try {
            return new Connz.PeerCertificate(
                    certificate.getSubjectX500Principal().getName(),
                    sha256(certificate.getPublicKey().getEncoded()),
                    sha256(NamelessCertificates.issuedBytes(certificate)));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("A certificate that passed the handshake cannot be encoded", e);
        }
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
