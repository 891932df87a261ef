package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.OversizedMessages;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerMessages;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.PackReader;
import dev.natsbroker.broker.message.PackSink;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.Tracing;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One account on one route: forwards messages to remote subscribers, delivers inbound messages to local receivers, and announces local
 * interest. Owned by the route's event loop, except for {@link #forward}.
 */
final class RouteLink implements LinkedSink, PackSink, InterestAnnouncer.Writer {
    private static final QueueNames NO_QUEUES = new QueueNames();

    private final Route route;
    private final OutboundLink link;
    private final Account account;
    private final byte[] name;
    /** The account name followed by a space, as in protocol lines; empty on a dedicated route. */
    private final byte[] field;

    private final PeerMessages messages;
    private final RemoteInterest remote;
    private final MessageSource source;
    private final QueueNames arrivedQueues;
    private final QueueRetry queueRetry;
    private final boolean leavesMappedGroups;
    private final boolean verifiesSenders;
    private final boolean takesPacks;
    private final boolean marksIsolation;
    private final MatchCache receivers;
    private volatile @Nullable OfLeaf lastLeaf;
    private @Nullable InterestListener listener;
    /** Selects the local interest that is announced. */
    private Predicate<InterestKey> imported;

    RouteLink(Route route, Account account, boolean isNamed, RouteSettings settings) {
        this.imported = settings::imports;
        this.route = route;
        this.link = route.connection().link();
        this.account = account;
        this.name = account.name().getBytes(StandardCharsets.UTF_8);
        this.field = isNamed ? (account.name() + ' ').getBytes(StandardCharsets.UTF_8) : new byte[0];
        this.messages = PeerMessages.ofRoute(field);
        this.remote = new RemoteInterest(account, this, route.connection());
        this.arrivedQueues = route.connection().queues();
        this.source = MessageSource.ofServer(ConnectionKind.ROUTE, this, arrivedQueues);
        PeerHandshake said = route.peer();
        this.queueRetry = said == null ? QueueRetry.UNKNOWN : said.queueRetry();
        this.leavesMappedGroups = said != null && said.is(RouteChecks.IMPORT_GROUP_FIELD);
        this.verifiesSenders = said != null && said.is(PeerHandshake.VERIFIES_SENDERS);
        this.takesPacks = said != null && said.is(PeerHandshake.TAKES_PACKS);
        this.marksIsolation = said != null && said.is(RouteChecks.MARKS_ISOLATION_FIELD);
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

    /** The interest of the remote server. */
    RemoteInterest remote() {
        return remote;
    }

    // ---- outbound ----

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.ROUTE;
    }

    @Override
    public TracedConnection traced() {
        return route.connection().traced(ConnectionKind.ROUTE, route.peer());
    }

    /** The cluster is a full mesh, so a message crosses at most one route, unless a queue member has unsubscribed meanwhile. */
    @Override
    public boolean takesFrom(MessageSource from, boolean isForGroup) {
        if (!queueRetry.allowsHop(from)) {
            return false;
        }
        if (from.isHub()) {
            // Each server of a leaf node cluster has its own connection to the hub, which names the groups of an
            // unmapped message.
            return isForGroup && from.queues() == null && leavesMappedGroups;
        }
        return from.kind() != ConnectionKind.ROUTE || isForGroup;
    }

    @Override
    public QueueRetry queueRetry() {
        return queueRetry;
    }

    @Override
    public boolean takesRetryFrom(MessageSource from) {
        return queueRetry != QueueRetry.UNKNOWN;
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
        if (OversizedMessages.lineLength(message, queues) > route.maxControlLine()) {
            withhold(message, queues, batch);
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
            link.outOfMemory(e);
            return false;
        }
        account.traffic().countSent(ConnectionKind.ROUTE, 1, message.bodyLength(), batch);
        return true;
    }

    private void withhold(Message message, QueueNames queues, DeliveryBatch batch) {
        int max = route.maxControlLine();
        Message notice =
                route.connection().oversized().withhold(message, account, OversizedMessages.lineTooLong(max), batch);
        if (notice != null && route.takesHeaders() && OversizedMessages.lineLength(notice, queues) <= max) {
            forward(notice, MessageSource.SYSTEM, queues, batch);
        }
    }

    private void write(Staging target, Message message, MessageSource from, QueueNames queues) {
        if (from.hidesReply()) {
            GatewayReplies.restore(message);
        }
        byte[] origin = from.origin();
        PeerMessages form = origin != null && route.takesOrigins() ? messagesFrom(origin) : messages;
        form.append(target, message, queues, route.takesHeaders());
        if (from.hidesReply()) {
            GatewayReplies.hideAgain(message);
        }
    }

    /** The remote server unpacks what its receivers do not accept whole. */
    @Override
    public int packBytesMax(Message address, Subscription subscription, DeliveryBatch batch) {
        boolean accepts = takesPacks && route.takesHeaders() && !route.isClosing() && !route.withholds(address);
        return accepts ? link.packSpace(batch) : 0;
    }

    @Override
    public void deliverPack(Message message, int count, int bodyBytes, Subscription subscription, DeliveryBatch batch) {
        Staging target = link.staging(batch);
        link.begin(target, batch);
        try {
            messages.append(target, message, NO_QUEUES);
        } catch (OutOfMemoryError e) {
            link.outOfMemory(e);
            return;
        }
        target.countAs(message, count, bodyBytes);
        account.traffic().countSent(ConnectionKind.ROUTE, count, bodyBytes, batch);
    }

    /** The encoder for messages from a leaf node; cached for its next message. */
    private PeerMessages messagesFrom(byte[] origin) {
        OfLeaf latest = lastLeaf;
        if (latest == null || latest.origin() != origin) {
            latest = new OfLeaf(origin, messages.from(origin));
            lastLeaf = latest;
        }
        return latest.messages();
    }

    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    private record OfLeaf(byte[] origin, PeerMessages messages) {}

    // ---- inbound ----

    void receive(PeerMessage message, Router router) {
        account.traffic().countReceived(ConnectionKind.ROUTE, 1, message.size(), router.batch());
        if (message.hasOrigin()) {
            if (!message.isOfOrigin(source.origin())) {
                source.origin(message.origin());
            }
        } else {
            source.origin(null);
        }
        source.retryHops(queueRetry.hopsOf(arrivedQueues));
        Message shown = verifiesSenders ? message.message() : account.withoutClaimedSender(message.message());
        source.hidesReply(shown.hasReply() && GatewayReplies.hide(shown, account, route.gatewayReplies()));
        if (GatewayReplies.isReply(shown)) {
            GatewayReplies.arrive(shown);
        }
        publish(shown, router);
    }

    /** Delivers a pack whole, or else as the messages that the remote server would have sent in its place. */
    void receivePack(Message pack, Router router) {
        PackReader packed = takesPacks ? router.packs().read(pack) : null;
        if (packed == null) {
            return;
        }
        route.connection().countReceived(packed.count(), packed.bodyBytes());
        account.traffic().countReceived(ConnectionKind.ROUTE, packed.count(), packed.bodyBytes(), router.batch());
        source.origin(null);
        source.retryHops(0);
        source.hidesReply(false);
        if (GatewayReplies.isReply(pack)) {
            GatewayReplies.arrive(pack);
        }
        if (!router.packs().deliverWhole(pack, receivers, source)) {
            while (packed.next()) {
                publish(packed.single(), router);
            }
        }
    }

    private void publish(Message message, Router router) {
        if (Tracing.isAskedFor(message, receivers)) {
            router.tracing().publish(message, receivers, source, traced());
        } else {
            router.publish(message, receivers, source);
        }
    }

    // ---- local interest ----

    void announceTo(InterestAnnouncer announcer) {
        if (listener == null) {
            listener = announcer.listener(this);
            follow(listener);
        }
    }

    private void follow(InterestListener follower) {
        if (marksIsolation) {
            account.interest().followWithIsolation(Routes.ANNOUNCED, follower);
        } else {
            account.interest().follow(Routes.ANNOUNCED, follower);
        }
    }

    /** Announces again the subscriptions that the remote server {@code hasMissed}. */
    void announceAgain(InterestAnnouncer announcer, Predicate<InterestKey> hasMissed) {
        if (listener != null) {
            InterestListener once = announcer.listener((key, count, target) -> {
                if (hasMissed.test(key)) {
                    write(key, count, target);
                }
            });
            follow(once);
            account.interest().unfollow(once);
        }
    }

    /** Discards the remote interest that is no longer exported, and announces or withdraws the local interest whose import has changed. */
    void applyPermissions(RouteSettings now, InterestAnnouncer announcer) {
        remote.clear(key -> !now.exports(key));
        Predicate<InterestKey> before = imported;
        InterestListener difference = announcer.listener((key, count, target) -> {
            if (before.test(key) != now.imports(key)) {
                writeLine(key, now.imports(key) ? count : 0, target);
            }
        });
        if (listener != null) {
            follow(difference);
        }
        // Under the former permissions: the new ones could suppress the end of a subscription that was announced.
        announcer.writeChanges();
        imported = now::imports;
        account.interest().unfollow(difference);
    }

    /** The account moves to another route: both servers discard the interest that was announced on this one. */
    void leave(InterestAnnouncer announcer) {
        InterestListener following = listener;
        if (following != null) {
            // The new listener starts before the old one stops, so that no subscription is missed.
            InterestListener withdrawal = announcer.listener((key, count, target) -> write(key, 0, target));
            follow(withdrawal);
            account.interest().unfollow(following);
            account.interest().unfollow(withdrawal);
            listener = null;
        }
        remote.clear();
    }

    @Override
    public void write(InterestKey key, int count, Staging target) {
        if (imported.test(key)) {
            writeLine(key, count, target);
        }
    }

    private void writeLine(InterestKey key, int count, Staging target) {
        if (route.isServedThere(account, key.subject())) {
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

    /** Decodes one character per byte, regardless of the encoding. */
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
