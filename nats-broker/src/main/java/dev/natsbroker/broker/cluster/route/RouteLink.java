package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerMessages;
import dev.natsbroker.broker.cluster.QueueRetry;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.Tracing;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One account on one route: takes messages for those who listen on the other server, brings those that come from there to their receivers here, and
 * tells the other server who listens here. Owned by the route's event loop, but for {@link #forward}.
 */
final class RouteLink implements LinkedSink, InterestAnnouncer.Writer {
    private final Route route;
    private final OutboundLink link;
    private final Account account;
    private final byte[] name;
    /** The name with a blank after it, as lines have it; empty on a route of this account alone. */
    private final byte[] field;

    private final PeerMessages messages;
    private final RemoteInterest remote;
    private final MessageSource source;
    private final QueueNames arrivedQueues;
    private final boolean knowsSecondChoice;
    private final MatchCache receivers;
    private volatile @Nullable OfLeaf lastLeaf;
    private @Nullable InterestListener listener;

    /** @param queues where the decoder shows the queue groups that a message is for */
    RouteLink(Route route, OutboundLink link, Account account, boolean isNamed, QueueNames queues) {
        this.route = route;
        this.link = link;
        this.account = account;
        this.name = account.name().getBytes(StandardCharsets.UTF_8);
        this.field = isNamed ? (account.name() + ' ').getBytes(StandardCharsets.UTF_8) : new byte[0];
        this.messages = PeerMessages.ofRoute(field);
        this.remote = new RemoteInterest(account.interest(), this, route.connection());
        this.source = MessageSource.ofServer(ConnectionKind.ROUTE, this, queues);
        this.arrivedQueues = queues;
        PeerHandshake said = route.peer();
        this.knowsSecondChoice = said != null && QueueRetry.isKnownTo(said);
        this.receivers = link.loop().router().cacheOf(account);
    }

    Route route() {
        return route;
    }

    byte[] name() {
        return name;
    }

    Account account() {
        return account;
    }

    /** Who listens on the other server. */
    RemoteInterest remote() {
        return remote;
    }

    // ---- from here to there ----

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.ROUTE;
    }

    @Override
    public TracedConnection traced() {
        return route.connection().traced(ConnectionKind.ROUTE, route.peer());
    }

    /** All servers of a cluster are connected, so that a message goes over one route at most, unless a queue member has left meanwhile. */
    @Override
    public boolean takesFrom(MessageSource from, boolean directed) {
        // Each server of a cluster of leaf nodes is connected to the hub by itself.
        return (from.kind() != ConnectionKind.ROUTE || directed) && !from.isHub();
    }

    @Override
    public OutboundLink link() {
        return link;
    }

    @Override
    public @Nullable DeliveryDenial denialOf(Message message) {
        return route.withholds(message) ? DeliveryDenial.SUBSCRIPTION_DENIES : null;
    }

    @Override
    public boolean forward(Message message, MessageSource from, QueueNames queues, DeliveryBatch batch) {
        if (route.isClosing() || route.withholds(message)) {
            return false;
        }
        Staging target = link.staging(batch);
        if (!link.hasSpace(target, batch)) {
            return false;
        }
        link.begin(target, batch);
        try {
            write(target, message, from, queues);
        } catch (OutOfMemoryError e) {
            link.outOfMemory();
            return false;
        }
        account.traffic().countSent(ConnectionKind.ROUTE, 1, message.bodyLength(), batch);
        return true;
    }

    private void write(Staging target, Message message, MessageSource from, QueueNames queues) {
        if (from.hidesReply()) {
            GatewayReplies.restore(message);
        }
        if (from.kind() == ConnectionKind.ROUTE && knowsSecondChoice) {
            QueueRetry.mark(queues);
        }
        byte[] origin = from.origin();
        PeerMessages form = origin != null && route.takesOrigins() ? messagesFrom(origin) : messages;
        if (route.takesHeaders()) {
            form.append(target, message, queues);
        } else {
            form.appendWithoutHeaders(target, message, queues);
        }
        if (from.hidesReply()) {
            GatewayReplies.hideAgain(message);
        }
    }

    /** The form of messages that come from a leaf node; kept for its next message. */
    private PeerMessages messagesFrom(byte[] origin) {
        OfLeaf latest = lastLeaf;
        if (latest == null || latest.origin() != origin) {
            latest = new OfLeaf(origin, messages.from(origin));
            lastLeaf = latest;
        }
        return latest.messages();
    }

    @SuppressWarnings("ArrayRecordComponent") // nobody compares these
    private record OfLeaf(byte[] origin, PeerMessages messages) {}

    // ---- from there to here ----

    void receive(PeerMessage message, Router router) {
        account.traffic().countReceived(ConnectionKind.ROUTE, 1, message.size(), router.batch());
        if (message.hasOrigin()) {
            if (!message.isOfOrigin(source.origin())) {
                source.origin(message.origin());
            }
        } else {
            source.origin(null);
        }
        source.forGroupsOnly(knowsSecondChoice && QueueRetry.isMarked(arrivedQueues));
        Message shown = message.message();
        source.hidesReply(shown.hasReply() && GatewayReplies.hide(shown, account, route.gatewayReplies()));
        if (GatewayReplies.isReply(shown)) {
            GatewayReplies.arrive(shown);
        }
        if (Tracing.isAskedFor(shown, receivers)) {
            router.tracing().publish(shown, receivers, source, traced());
        } else {
            router.publish(shown, receivers, source);
        }
    }

    // ---- who listens here ----

    void announceTo(InterestAnnouncer announcer) {
        if (listener == null) {
            listener = announcer.listener(this);
            account.interest().follow(Routes.ANNOUNCED, listener);
        }
    }

    /** Tells once more of those among the announced subscriptions that the other server {@code hasMissed}. */
    void announceAgain(InterestAnnouncer announcer, Predicate<InterestKey> hasMissed) {
        if (listener != null) {
            InterestListener once = announcer.listener((key, count, target) -> {
                if (hasMissed.test(key)) {
                    write(key, count, target);
                }
            });
            account.interest().follow(Routes.ANNOUNCED, once);
            account.interest().unfollow(once);
        }
    }

    /** The account moves to another connection: both servers forget what was said of it on this one. */
    void leave(InterestAnnouncer announcer) {
        InterestListener following = listener;
        if (following != null) {
            // It begins before the other one ends, so that no subscription falls between the two.
            InterestListener withdrawal = announcer.listener((key, count, target) -> write(key, 0, target));
            account.interest().follow(Routes.ANNOUNCED, withdrawal);
            account.interest().unfollow(following);
            account.interest().unfollow(withdrawal);
            listener = null;
        }
        remote.clear();
    }

    @Override
    public void write(InterestKey key, int count, Staging target) {
        if (!route.tells(account, key)) {
            return;
        }
        byte[] origin = route.takesOrigins() ? key.origin() : null;
        StringBuilder line = new StringBuilder(64);
        line.append(origin == null ? "RS" : "LS").append(count > 0 ? "+ " : "- ");
        if (origin != null) {
            line.append(latin(origin)).append(' ');
        }
        line.append(latin(field)).append(latin(key.subject()));
        byte[] queue = key.queue();
        if (queue != null) {
            line.append(' ').append(latin(queue));
            if (count > 0) {
                line.append(' ').append(count);
            }
        }
        target.append(line.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** One character for each byte, whatever the bytes mean. */
    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    void end() {
        InterestListener following = listener;
        if (following != null) {
            account.interest().unfollow(following);
        }
        remote.clear();
    }
}
