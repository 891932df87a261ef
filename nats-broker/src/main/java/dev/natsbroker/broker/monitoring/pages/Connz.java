package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Paging;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The page {@code /connz}: connections, open or closed. Thread-safe. */
record Connz(BrokerView view) {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;

    Page read(Query query, Runnable decoded) {
        ConnzOptions options = ConnzOptions.of(query, decoded);
        Instant now = view.now();
        boolean exists = options.account().isEmpty() || view.accounts().find(options.account()) != null;
        List<ConnzRow> open = exists && options.state().includesOpen() ? open(options) : List.of();
        List<ConnzRow> closed = exists && options.state().includesClosed() ? closed(options) : List.of();
        List<ConnzRow> rows =
                select(open, closed, options).sorted(options.sort().order(now)).toList();
        List<JsonObject> page = Paging.page(rows, options.offset(), options.limit()).stream()
                .map(row -> connection(row, options, now))
                .toList();
        return Page.json(new JsonObject()
                .with("server_id", exists ? view.serverId() : "")
                .with("now", now)
                .with("num_connections", page.size())
                .with("total", rows.size())
                .with("offset", options.offset())
                .with("limit", options.limit())
                .withNonEmpty("search", options.search()) // repeated, because other servers ignore it
                .with("connections", exists ? page : null));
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
    private static Stream<ConnzRow> select(List<ConnzRow> open, List<ConnzRow> closed, ConnzOptions options) {
        Stream<ConnzRow> rows = Stream.concat(open.stream(), closed.stream()).filter(row -> isOfClient(row, options));
        return options.cid() == 0
                ? rows
                : rows.filter(row -> row.id() == options.cid()).limit(1);
    }

    private static boolean isOfClient(ConnzRow row, ConnzOptions options) {
        return (options.user().isEmpty() || options.user().equals(row.client().user()))
                && (options.mqttClient().isEmpty()
                        || options.mqttClient().equals(row.client().mqttClient()));
    }

    private static JsonObject connection(ConnzRow row, ConnzOptions options, Instant now) {
        ClientSnapshot client = row.client();
        SignedUser signed = options.auth() ? client.signed() : null;
        boolean namesAccount = options.auth() && !client.account().equals(Account.DEFAULT_NAME);
        Stream<SubscriptionDetail> subscriptions =
                client.subscriptionList().stream().map(row::detail);
        return life(row, now)
                .inline(traffic(row.traffic()))
                .with("subscriptions", client.subscriptions())
                .withNonEmpty("name", client.name())
                .withNonEmpty("lang", client.lang())
                .withNonEmpty("version", client.version())
                .inline(ConnectionMembers.tls(client.tls(), options.auth()))
                .withNonEmpty("authorized_user", options.auth() ? client.user() : null)
                .withNonEmpty("account", namesAccount ? client.account() : null)
                .inline(ConnectionMembers.subscriptions(options.subscriptions(), subscriptions))
                .withNonEmpty("jwt", signed == null ? null : signed.jwt())
                .withNonEmpty("issuer_key", signed == null ? null : signed.issuerKey())
                .withNonEmpty("name_tag", options.auth() ? nameTag(row) : null)
                .withNonEmpty("tags", signed == null ? null : signed.tags())
                .withNonEmpty("mqtt_client", client.mqttClient())
                .withNonEmpty("proxy", ConnectionMembers.proxy(client.proxy()));
    }

    /** The name of the account; nats-server leaves the default account's out once the connection is closed. */
    private static @Nullable String nameTag(ConnzRow row) {
        String account = row.client().origin().accountName();
        return row.stop() != null && account.equals(Account.DEFAULT_NAME) ? null : account;
    }

    private static JsonObject life(ConnzRow row, Instant now) {
        ClientSnapshot.Traffic traffic = row.traffic();
        return new JsonObject()
                .with("cid", traffic.id())
                .with("kind", row.isLeafNode() ? "Leafnode" : "Client")
                .withNonEmpty("type", row.isLeafNode() ? null : traffic.typeName())
                .with("ip", traffic.ip())
                .with("port", traffic.port())
                .with("start", traffic.start())
                .with("last_activity", row.client().lastActivity())
                .withNonEmpty("stop", row.stop())
                .withNonEmpty("reason", row.reason())
                .with("rtt", Durations.text(rounded(row.client().rttNanos())))
                .with("uptime", ConnectionMembers.uptime(row.age(now)))
                .with("idle", ConnectionMembers.uptime(row.idle(now)));
    }

    /** Readings between a microsecond and a millisecond are shown in whole microseconds. */
    private static long rounded(long rttNanos) {
        return rttNanos > MICRO && rttNanos < MILLI ? rttNanos - rttNanos % MICRO : rttNanos;
    }

    /** "In" is what the client has sent. */
    private static JsonObject traffic(ClientSnapshot.Traffic traffic) {
        long throttledNanos = traffic.throttle().pausedNanos();
        return new JsonObject()
                .with("pending_bytes", traffic.pendingBytes())
                .with("in_msgs", traffic.inMessages())
                .with("out_msgs", traffic.outMessages())
                .with("in_bytes", traffic.inBytes())
                .with("out_bytes", traffic.outBytes())
                .withNonEmpty("stalls", traffic.stalls())
                .withNonEmpty("throttled", traffic.throttle().isPaused())
                .withNonEmpty("throttled_time", throttledNanos == 0 ? null : Durations.text(throttledNanos));
    }
}
