package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClientSnapshot.SubscriptionSnapshot;
import dev.natsbroker.broker.connection.ClosedClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client or leaf node while {@code /connz} filters and sorts.
 *
 * @param stop when it ended, null while it is open
 * @param reason why it ended, empty while it is open
 */
record ConnzRow(ClientSnapshot client, @Nullable Instant stop, String reason) {
    static ConnzRow open(ClientSnapshot client) {
        return new ConnzRow(client, null, "");
    }

    static ConnzRow closed(ClosedClient closed) {
        return new ConnzRow(closed.client(), closed.stop(), closed.reason().text());
    }

    static ConnzRow open(LeafFigures leaf) {
        return open(asClient(leaf));
    }

    static ConnzRow closed(ClosedLeafNode closed) {
        return new ConnzRow(
                asClient(closed.figures()), closed.stop(), closed.reason().text());
    }

    private static ClientSnapshot asClient(LeafFigures leaf) {
        PeerFigures peer = leaf.connection();
        UserIdentity user = leaf.user();
        return new ClientSnapshot(
                trafficOf(peer),
                peer.lastActivity(),
                peer.rttNanos(),
                peer.subscriptionCount(),
                leaf.name(),
                null,
                leaf.version(),
                peer.tls(),
                user == null ? null : user.name(),
                leaf.account(),
                user == null ? null : user.proxy(),
                user == null ? null : user.signed(),
                user == null ? 0 : user.limits().expiresSeconds(),
                peer.subscriptions().stream()
                        .map(each -> new SubscriptionSnapshot(
                                each.account(), each.subject(), each.queue(), "", 0, 0, peer.id()))
                        .toList(),
                null);
    }

    private static ClientSnapshot.Traffic trafficOf(PeerFigures peer) {
        PeerTraffic traffic = peer.traffic();
        return new ClientSnapshot.Traffic(
                peer.id(),
                ConnectionType.LEAFNODE,
                peer.ip(),
                peer.port(),
                peer.start(),
                peer.pendingBytes(),
                traffic.inMessages(),
                traffic.inBytes(),
                traffic.outMessages(),
                traffic.outBytes(),
                0,
                peer.throttle());
    }

    boolean isLeafNode() {
        return client.traffic().type() == ConnectionType.LEAFNODE;
    }

    /** Whether one of the texts that describe it contains {@code lowerCase}, ignoring case. */
    boolean contains(String lowerCase) {
        return contains(client.name(), lowerCase)
                || contains(client.user(), lowerCase)
                || contains(client.account(), lowerCase)
                || contains(client.mqttClient(), lowerCase)
                || contains(client.lang(), lowerCase)
                || contains(isLeafNode() ? "leafnode" : traffic().typeName(), lowerCase)
                || contains(traffic().ip() + ':' + traffic().port(), lowerCase)
                || contains(reason, lowerCase);
    }

    private static boolean contains(@Nullable String text, String lowerCase) {
        return text != null && text.toLowerCase(Locale.ROOT).contains(lowerCase);
    }

    /** One of its subscriptions. */
    SubscriptionDetail detail(SubscriptionSnapshot each) {
        return isLeafNode()
                ? SubscriptionDetail.ofPeer(
                        new PeerSubscription(each.account(), each.subject(), each.queue()), "", id())
                : SubscriptionDetail.ofClient(each);
    }

    long id() {
        return client.traffic().id();
    }

    ClientSnapshot.Traffic traffic() {
        return client.traffic();
    }

    /** The reference time for ages: when the connection closed, or now if it is open. */
    Instant end(Instant now) {
        return stop == null ? now : stop;
    }

    Duration age(Instant now) {
        return Duration.between(client.traffic().start(), end(now));
    }

    Duration idle(Instant now) {
        return Duration.between(client.lastActivity(), end(now));
    }
}
