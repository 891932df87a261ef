package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.ShadowLink;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.OversizedMessages;
import dev.natsbroker.broker.cluster.PeerMessages;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.ClientCluster;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.routing.ImportedPulls;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.Tracing;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The account of a leaf node connection: forwards messages to remote subscribers, delivers inbound messages to local receivers, and announces
 * local interest. Owned by the connection's event loop, except for {@link #forward}.
 */
final class LeafLink implements LinkedSink {
    private static final PeerMessages MESSAGES = PeerMessages.ofLeafNode();
    private static final byte[] UNNAMED = Origins.UNNAMED.getBytes(StandardCharsets.UTF_8);

    private final LeafNode node;
    private final LeafPeer peer;
    private final OutboundLink link;
    private final RemoteInterest remote;
    private final MessageSource source;
    private final QueueNames arrivedQueues;
    /** The source of messages whose subject is mapped here, for which the remote server could not choose queue groups. */
    private final MessageSource mappedSource;
    /** The same if another server, or another copy of the message, serves the queue groups and the service imports. */
    private final MessageSource mappedPlainSource;

    private final MatchCache receivers;
    /** The cluster of the leaf node; null if the other server is the hub. */
    private final byte @Nullable [] origin;

    /** The same for its subscriptions, with the mark if it is isolated. */
    private final byte @Nullable [] interestOrigin;

    /** Null unless the remote server is the hub, since only a hub forwards requests from gateways. */
    private final @Nullable MappedReplies replies;

    private final boolean takesHeaders;
    private final QueueRetry queueRetry;
    private final LeafInterest announced;
    private final RemoteLimits limits;
    private final DeniedReads deniedReads;

    LeafLink(LeafNode node, LeafPeer peer) {
        this.node = node;
        this.peer = peer;
        this.link = node.connection().link();
        this.remote = new RemoteInterest(peer.account(), this, node.connection());
        this.origin = peer.isHub() ? null : peer.cluster().getBytes(StandardCharsets.UTF_8);
        this.interestOrigin = origin != null && peer.isIsolated() ? Origins.isolated(origin) : origin;
        this.arrivedQueues = node.connection().queues();
        this.source = source(arrivedQueues);
        this.mappedSource = source(null);
        this.mappedPlainSource = source(new QueueNames());
        mappedPlainSource.importedElsewhere(true);
        this.receivers = link.loop().router().cacheOf(peer.account());
        this.replies = peer.isHub() ? new MappedReplies(this, link.loop()) : null;
        this.takesHeaders = peer.info().is("headers");
        this.queueRetry = peer.queueRetry();
        this.limits = new RemoteLimits(peer.info(), node.nodes.learnedLimits().of(peer), node.maxControlLine());
        this.deniedReads = new DeniedReads(peer.rules().user(), node.connection()::logWarning);
        this.announced = new LeafInterest(peer, link, this::counts, importGroup());
    }

    /**
     * The queue group in which the servers of a leaf node cluster announce their service imports to the hub. Each of them has the imports and its
     * own connection, so with plain interest each would get a request and import it. Any hub, nats-server too, sends it to one member of a group.
     * The name includes the account, because the hub's stream imports can bring one message to several, and the cluster's id, because each
     * site must get the message, whatever its name.
     *
     * <p>The sources of mappings are announced in it too. The hub cannot choose the queue groups of a subject that is mapped on arrival, so the
     * server that it names chooses them for the cluster.
     *
     * @return null unless this server belongs to a cluster of leaf nodes, and the remote server is its hub
     */
    private byte @Nullable [] importGroup() {
        if (!peer.isHub() || !node.nodes.hasRoutes()) {
            return null;
        }
        String id = node.nodes.clusterId();
        if (id == null) {
            return LeafInterest.UNKNOWN_GROUP;
        }
        String name =
                QueueNames.IMPORT_GROUP + node.cluster() + "." + peer.account().name();
        return (id.isEmpty() ? name : name + '-' + id).getBytes(StandardCharsets.UTF_8);
    }

    private MessageSource source(@Nullable QueueNames queues) {
        MessageSource made = peer.isHub()
                ? MessageSource.ofHub(this, queues)
                : MessageSource.ofServer(ConnectionKind.LEAF, this, queues);
        // With an origin, the other servers of this cluster keep a hub's message from their isolated connections too.
        made.origin(origin == null ? UNNAMED : origin);
        return made;
    }

    LeafPeer peer() {
        return peer;
    }

    /** The interest of the remote server. */
    RemoteInterest remote() {
        return remote;
    }

    /** What the remote server accepts. */
    RemoteLimits limits() {
        return limits;
    }

    // ---- outbound ----

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.LEAF;
    }

    /** {@inheritDoc} A leaf node's subscribers count as subscribers of this cluster; a hub is announced separately. */
    @Override
    public boolean isAnnounced() {
        return !peer.isHub();
    }

    @Override
    public boolean takesFrom(MessageSource from, boolean isForGroup) {
        if (isIsolatedFrom(from)) {
            return false;
        }
        if (!peer.isHub()) {
            byte[] cluster = from.origin();
            return (cluster == null || !Arrays.equals(cluster, origin))
                    && !(mayHaveLostOrigin(from) && peer.mayBeOfFleet());
        }
        // A message from another server of this cluster is sent to the hub by that server.
        return from.kind() != ConnectionKind.ROUTE && from.kind() != ConnectionKind.GATEWAY && !from.isHub();
    }

    /** A request or response that has passed a service import has the server as its source, and no origin. */
    private boolean isIsolatedFrom(MessageSource from) {
        return peer.isIsolated() && from.origin() != null;
    }

    /**
     * Only routes carry the origin, so a retry that has been outside the cluster may be from any leaf node. A hub that invites no returns is exempt:
     * its mark does not tell the hops.
     */
    private static boolean mayHaveLostOrigin(MessageSource from) {
        return from.retryHops() > (from.kind() == ConnectionKind.ROUTE || from.isHub() ? 1 : 0)
                && !(from.skipped() instanceof LinkSink back && back.queueRetry() == QueueRetry.MARKED);
    }

    /** {@inheritDoc} One hop tells a leaf node that the message is not its own. The way down cannot circle, so it need not count. */
    @Override
    public int retryHopsAfter(MessageSource from) {
        boolean mayReturn = peer.isHub() || from.skipped() == this || mayHaveLostOrigin(from);
        return mayReturn ? Math.max(2, from.retryHops() + 1) : from.retryHops();
    }

    @Override
    public QueueRetry queueRetry() {
        return queueRetry;
    }

    /** {@inheritDoc} A retry that comes over a route may be from a hub, whose messages must not reach another hub. */
    @Override
    public boolean takesRetryFrom(MessageSource from) {
        boolean isOfThisCluster =
                from.kind() == ConnectionKind.ROUTE && !from.isForGroupsOnly() && !isIsolatedFrom(from);
        return queueRetry == QueueRetry.COUNTED && (from.skipped() == this || (peer.isHub() && isOfThisCluster));
    }

    @Override
    public OutboundLink link() {
        return link;
    }

    @Override
    public boolean takesImportsFrom(MessageSource from) {
        if (isIsolatedFrom(from)) {
            return false;
        }
        if (!peer.isHub()) {
            return true;
        }
        // Sharing between two of the hub's accounts is left to the hub.
        boolean isOfSameHub = from.isHub()
                && from.skipped() instanceof LeafLink other
                && other.peer.cluster().equals(peer.cluster());
        return from.kind() != ConnectionKind.ROUTE && from.kind() != ConnectionKind.GATEWAY && !isOfSameHub;
    }

    @Override
    public TracedConnection traced() {
        return new TracedConnection(
                ConnectionKind.LEAF,
                node.connection().id(),
                peer.name(),
                peer.info().takesTraces());
    }

    @Override
    public @Nullable DeliveryDenial denialOf(Message message) {
        if (!peer.rules().maySend(message)) {
            return peer.isHub() ? DeliveryDenial.PUBLISH_DENIED : DeliveryDenial.SUBSCRIPTION_DENIES;
        }
        return isTooLarge(message) ? DeliveryDenial.TOO_LARGE : null;
    }

    /** {@inheritDoc} An unknown limit is not put to the test for a trace, or if another member of a queue group can take the message. */
    @Override
    public boolean isTooLarge(Message message) {
        return limits.payload().equals(PayloadLimit.UNKNOWN)
                ? message.bodyLength() > node.nodes.maxPayload()
                : !limits.accepts(message);
    }

    @Override
    public boolean servesQueue(Message message, byte[] queue, DeliveryBatch batch) {
        return peer.rules().maySendToQueue(message, queue);
    }

    @Override
    public boolean denies(Message message, Subscription subscription) {
        byte[] queue = subscription.queue();
        return peer.rules().withholds(message, queue) && !DeniedTopics.isForSession(message, queue != null);
    }

    @Override
    public void reportDenial(Message message) {
        String text = "A consumer's message on "
                + Subjects.quote(message.shownBuffer(), message.shownOffset(), message.shownLength())
                + " does not cross this connection, whose permissions deny it. Allow the subject, or exclude it by the consumer's filter";
        node.connection()
                .refused(
                        Level.WARN,
                        RefusalCause.DELIVERY_DENIED.of(text).in(peer.account().name()));
    }

    @Override
    public boolean forward(Message message, MessageSource from, QueueNames queues, DeliveryBatch batch) {
        if (node.isClosing()) {
            return false;
        }
        if (peer.rules().maySend(message, queues)) {
            Message sent = peer.isExtendedHub() ? withOrigin(message, queues) : message;
            return send(DeniedTopics.emptiedIfDenied(sent, queues, peer.rules()), from, queues, batch);
        }
        if (peer.isHub()
                && (peer.rules().closesDomainTo(message) || peer.rules().omitsAck(message))) {
            // The hub never sees this message, so it cannot report it.
            reportDropped(LeafRules.violationBy(message, peer.rules().out()));
        }
        return peer.isHub()
                && !hasOwnStream(message)
                && refuseWrite(message, peer.rules().out());
    }

    /** A request that the header would make too large is sent without it. */
    private Message withOrigin(Message message, QueueNames queues) {
        Message enlarged = node.nodes.extension().withOrigin(message);
        return enlarged == message || fits(enlarged, queues) ? enlarged : message;
    }

    void reportDropped(String text) {
        node.connection()
                .refused(
                        Level.WARN,
                        RefusalCause.PUBLISH_DENIED.of(text).in(peer.account().name()));
    }

    private boolean hasOwnStream(Message message) {
        return !peer.rules().sharesJetStream()
                && peer.account()
                        .captured()
                        .match(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** Returns whether it responds in place of the hub's stream. That is done later, because the router of this thread may be in use. */
    private boolean refuseWrite(Message message, Permissions direction) {
        Message refusal = DeniedTopics.refusalOf(message, direction);
        if (refusal != null) {
            reportDropped("An MQTT message on " + Subjects.quote(message.subjectText())
                    + " does not reach the hub's stream, because this connection denies its topic");
            Router router = link.loop().router();
            link.loop().publishLater(() -> router.publish(refusal, receivers, MessageSource.SYSTEM));
        }
        return refusal != null;
    }

    private boolean send(Message message, MessageSource from, QueueNames queues, DeliveryBatch batch) {
        if (!fits(message, queues)) {
            withhold(message, queues, batch);
            return false;
        }
        Staging target = link.staging(batch);
        if (!link.hasSpace(target, batch)) {
            return false;
        }
        peer.rules().sending(message, from);
        deniedReads.sending(message);
        link.begin(target, batch);
        try {
            stage(target, message, queues);
        } catch (OutOfMemoryError e) {
            link.outOfMemory(e);
            return false;
        }
        peer.account().traffic().countSent(ConnectionKind.LEAF, 1, message.bodyLength(), batch);
        return true;
    }

    private boolean fits(Message message, QueueNames queues) {
        return OversizedMessages.lineLength(message, queues) <= limits.lineMax() && limits.accepts(message);
    }

    private void withhold(Message message, QueueNames queues, DeliveryBatch batch) {
        String reason = limits.accepts(message)
                ? OversizedMessages.lineTooLong(limits.lineMax())
                : limits.payload().exceededBy(message);
        Message notice = node.connection().oversized().withhold(message, peer.account(), reason, batch);
        if (notice != null && takesHeaders && fits(notice, queues)) {
            forward(notice, MessageSource.SYSTEM, queues, batch);
        }
    }

    private void stage(Staging target, Message message, QueueNames queues) {
        byte[] mapped = replies == null ? null : replies.subjectOf(message);
        if (mapped == null) {
            MESSAGES.append(target, message, queues, takesHeaders);
            return;
        }
        byte[] buffer = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        message.reroute(mapped, 0, mapped.length);
        try {
            MESSAGES.append(target, message, queues, takesHeaders);
        } finally {
            message.reroute(buffer, offset, length); // restored for the next receiver
        }
    }

    // ---- inbound ----

    LeafRules.Arrival judge(PeerMessage received) {
        return peer.rules().judge(received.message(), received.queues(), receivers);
    }

    /** nats-server leaves denied topics to its hub. */
    void filtered(Message message) {
        if (!peer.isHub() && (peer.rules().sharesJetStream() || !peer.info().is("jetstream"))) {
            refuseWrite(message, peer.rules().in());
        }
    }

    void receive(PeerMessage received, boolean isForGroupsOnly, Router router) {
        peer.account().traffic().countReceived(ConnectionKind.LEAF, 1, received.size(), router.batch());
        Message message = received.message();
        MappedReplies.unmapReply(message, peer.account(), replies == null ? GatewayReplies.Listener.NONE : replies);
        if (!peer.rules().mayAnswer(message)) {
            return;
        }
        if (CarriedSubjects.isDenied(message, peer.rules())) {
            reportDropped(CarriedSubjects.violationBy(message));
            return;
        }
        PayloadLimit own = node.payloadLimit();
        if (!own.accepts(message)) {
            // Closing the connection would cut off all clients behind it, and a source would send the message again.
            message = node.connection().oversized().drop(message, peer.account(), own.exceededBy(message));
            if (message == null) {
                return;
            }
        }
        source.retryHops(Math.max(queueRetry.hopsOf(arrivedQueues), isForGroupsOnly ? 1 : 0));
        byte[] importGroup = announced.importGroup();
        source.importedElsewhere(importGroup == null ? source.isForGroupsOnly() : !arrivedQueues.contains(importGroup));
        Trace trace =
                Tracing.isAskedFor(message, receivers) ? router.tracing().begin(message, receivers, traced()) : null;
        if (trace == null) {
            publish(message, router, null);
        } else if (router.tracing().accepts(trace) && mayHaveReports(trace)) {
            publish(message, router, trace);
            trace.end();
        } else if (!trace.isOnly()) {
            publish(router.tracing().disabled(message), router, null);
        }
    }

    /** A trace must not publish to a subject that the leaf node itself may not publish to. Only a hub that this server solicited is trusted. */
    private boolean mayHaveReports(Trace trace) {
        byte[] subject = trace.destination();
        return peer.isHub() && node.isSolicited() || peer.rules().mayReceive(subject, 0, subject.length);
    }

    private void publish(Message message, Router router, @Nullable Trace trace) {
        byte[] subject = message.subjectBuffer();
        boolean goesOn = Router.map(message, receivers);
        boolean isMapped = message.subjectBuffer() != subject;
        if (isMapped && trace != null) {
            trace.mapped(message);
        }
        Message admitted = goesOn ? node.admit(message, peer.account()) : null;
        if (admitted != null) {
            Message unnamed = peer.account().isSystem() ? admitted : ImportedPulls.withoutRequester(admitted);
            Message verified = peer.account().verifiesSenders() ? withSender(unnamed, router) : unnamed;
            // A leaf node that wins an election leads the meta group until it has handed that to the hub.
            Message named = peer.isExtendedHub() ? ClientCluster.addTo(verified, peer.cluster()) : verified;
            router.publish(named, receivers, isMapped ? sourceOfMapped() : source, trace);
        }
    }

    /** A retry may be another user's message that comes back, which must not get the name of the leaf node's user. */
    private Message withSender(Message message, Router router) {
        return source.isForGroupsOnly() ? SenderHeader.removeFrom(message) : node.withSender(message, router);
    }

    private MessageSource sourceOfMapped() {
        MessageSource chosen = source.isImportedElsewhere() ? mappedPlainSource : mappedSource;
        chosen.retryHops(source.retryHops());
        return chosen;
    }

    /** Whether the remote server has already announced this subscription. */
    boolean has(PeerInterest said) {
        return remote.has(new InterestKey(said.subject(), said.queue(), interestOrigin));
    }

    /** Adds or updates a remote subscription. */
    void set(PeerInterest said) {
        remote.set(new PeerInterest(interestOrigin, null, said.subject(), said.queue(), said.members()));
    }

    /** Removes a remote subscription. */
    void remove(PeerInterest said) {
        remote.remove(new PeerInterest(interestOrigin, null, said.subject(), said.queue(), said.members()));
    }

    // ---- local interest ----

    LeafInterest announceTo(InterestAnnouncer announcer) {
        announced.begin(announcer);
        return announced;
    }

    void updateAnnouncements() {
        announced.update(importGroup());
    }

    /** Whether a subscription is announced to the remote server. */
    private boolean counts(Subscription subscription) {
        if (subscription.sink() == this || subscription.sink().isObserver()) {
            return false;
        }
        if (peer.isIsolated() && isOfLeafNode(subscription)) {
            return false;
        }
        // The remote server would choose such a member, which gets none of its messages.
        if (subscription.queue() != null && isOfIsolated(subscription)) {
            return false;
        }
        if (subscription.sink() instanceof ShadowLink shadow) {
            return shadow.takesFrom(source, false);
        }
        if (peer.isHub()) {
            return !(subscription.sink() instanceof LinkSink)
                    || subscription.sink().isAnnounced();
        }
        return subscription.origin() == null || !Arrays.equals(Origins.clusterOf(subscription.origin()), origin);
    }

    private static boolean isOfIsolated(Subscription subscription) {
        return Origins.isIsolated(subscription.origin())
                || (subscription.sink() instanceof LeafLink other && other.peer.isIsolated());
    }

    /** Whether the subscription came from a leaf node connection, of this server or of another one in the cluster. */
    private static boolean isOfLeafNode(Subscription subscription) {
        return subscription.origin() != null
                || (subscription.sink() instanceof LinkSink other && other.kind() == ConnectionKind.LEAF);
    }

    void end() {
        announced.end();
        remote.clear();
    }
}
