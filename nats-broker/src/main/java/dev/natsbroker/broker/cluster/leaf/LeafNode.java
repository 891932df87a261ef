package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerSession;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.link.LinkRole;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerGrammar;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leaf node connection, of which one end is the hub. It is bound to one account on each side. The handshake depends on which side solicited
 * the connection; after it, both ends behave the same. Owned by the connection's event loop.
 */
abstract class LeafNode extends PeerSession {
    /** The prefix of the subjects by which servers detect a loop. */
    static final String LOOP_DETECTION = "$LDS.";

    final LeafNodes nodes;
    private final String cluster;
    private volatile @Nullable LeafLink link;
    private PayloadLimit payloadLimit;

    /** A larger message closes the connection. It never falls, because messages are under way when a reload lowers the limit. */
    private int bufferedMax;

    LeafNode(PeerConnection connection, LeafNodes nodes) {
        super(connection);
        this.nodes = nodes;
        this.cluster = nodes.clusterOrServer();
        this.payloadLimit = PayloadLimit.own(nodes.maxPayload(), AccountLimits.UNLIMITED);
        this.bufferedMax = PayloadLimit.largest(nodes.maxPayload());
    }

    /** The name of this server's cluster when the connection was opened. */
    String cluster() {
        return cluster;
    }

    /** Whether this server initiated the connection. */
    abstract boolean isSolicited();

    abstract boolean isWebSocket();

    /** What this side accepts. */
    PayloadLimit payloadLimit() {
        return payloadLimit;
    }

    /** The INFO that this side sends after a change. */
    PeerHandshake introduction() {
        return withLimits(PeerHandshake.empty());
    }

    /** Adds what this side accepts to its INFO or CONNECT. */
    PeerHandshake withLimits(PeerHandshake handshake) {
        return RemoteLimits.announce(handshake, payloadLimit, maxControlLine());
    }

    /**
     * Sets what this side accepts. An established peer that knows such changes is told; the caller flushes.
     *
     * @param ofLogin the smaller limit of the account and the user; negative for none
     */
    void limitPayload(int ofLogin) {
        bufferedMax = Math.max(bufferedMax, PayloadLimit.largest(nodes.maxPayload()));
        PayloadLimit limit = PayloadLimit.own(nodes.maxPayload(), ofLogin);
        if (!limit.equals(payloadLimit)) {
            payloadLimit = limit;
            LeafPeer peer = peer();
            if (peer != null && PayloadLimit.isAnnouncedIn(peer.info())) {
                connection.send(introduction().line("INFO"));
            }
        }
    }

    /** Takes the limit from an INFO that follows the handshake. */
    void limitAnnounced(PeerHandshake said) {
        LeafLink established = link;
        if (established != null && PayloadLimit.isAnnouncedIn(said)) {
            established.limits().payload(PayloadLimit.in(said));
        }
    }

    /** Completes the handshake, and announces the local interest to the remote server. */
    void establish(LeafPeer peer) {
        connection.named(peer.name());
        LeafLink made = new LeafLink(this, peer);
        link = made;
        nodes.established(this);
        LinkRole role = isSolicited() && peer.isHub() ? LinkRole.UPLINK : LinkRole.LEAF_NODE;
        connection.established(role, peer.info().serverId(), peer.name());
        connection.flush(); // flush the earlier lines first
        connection.send(("LS+ " + nodes.loopDetection(peer.account()) + "\r\n").getBytes(StandardCharsets.US_ASCII));
        LeafInterest interest = made.announceTo(new InterestAnnouncer(connection, made.limits()::lineMax));
        if (interest.isComplete()) {
            connection.ping();
        } else {
            // Without the remote interest no request leaves, whose reply subject the other server might not know yet.
            decide();
            connection.executeNext(() -> announceMore(interest));
        }
        connection.flush();
    }

    /** A large account takes many steps, between which the event loop serves its other connections. */
    private void announceMore(LeafInterest interest) {
        interest.step();
        if (interest.isComplete()) {
            decided();
            connection.ping();
            connection.resumeDecoding();
        } else {
            connection.executeNext(() -> announceMore(interest));
        }
    }

    /** Applies a change of the configuration, of an account or of the cluster's name or id. */
    void refresh() {
        LeafLink established = link;
        if (established == null || isClosing()) {
            return;
        }
        // Under two names, the hub would send what one server of a cluster publishes to the others a second time.
        if (established.peer().isHub() && !cluster.equals(nodes.clusterOrServer())) {
            connection.close(CloseReason.CLUSTER_NAME_CONFLICT);
        } else {
            established.updateAnnouncements();
            if (!established.limits().payload().hasAllowance()) {
                established.limits().payload(nodes.learnedLimits().of(established.peer()));
            }
        }
    }

    // ---- operations ----

    @Override
    public PeerGrammar grammar() {
        return PeerGrammar.LEAF;
    }

    @Override
    protected PeerLimits limits() {
        return nodes.limits();
    }

    @Override
    public int maxPayload() {
        return bufferedMax;
    }

    @Override
    public boolean isDecoding() {
        return super.isDecoding() && !connection.throttle().isPaused();
    }

    @Override
    public void onInterest(PeerInterest interest) {
        LeafLink established = link;
        if (established == null) {
            onViolation(ProtocolError.AUTHORIZATION_VIOLATION);
            return;
        }
        String subject = new String(interest.subject(), StandardCharsets.UTF_8);
        LeafPeer peer = established.peer();
        if (subject.startsWith(LOOP_DETECTION)) {
            if (subject.equals(nodes.loopDetection(peer.account()))) {
                loopDetected(peer);
                return;
            }
        } else if (!peer.isHub() && peer.rules().forbidsSubscription(interest.subject())) {
            deny(RefusalCause.SUBSCRIPTION_DENIED, "Subscription", interest.subject(), peer);
            return;
        }
        byte[] queue = interest.queue();
        if (queue != null && !peer.rules().out().maySubscribeToPartOf(interest.subject(), queue)) {
            return;
        }
        int max = maxSubscriptions();
        if (max >= 0 && subscriptionCount() >= max && !established.has(interest)) {
            String text = ProtocolError.MAX_SUBSCRIPTIONS.text();
            connection.reject(
                    text,
                    RefusalCause.SUBSCRIPTION_LIMIT.of(text).in(peer.account().name()));
        } else {
            established.set(interest);
        }
    }

    /** The subscription limit of the remote server; negative for no limit. */
    int maxSubscriptions() {
        return AccountLimits.UNLIMITED;
    }

    /** The number of the remote server's subscriptions. */
    int subscriptionCount() {
        LeafLink established = link;
        return established == null ? 0 : established.remote().size();
    }

    private void loopDetected(LeafPeer peer) {
        String error = "Loop detected for leafnode account="
                + Subjects.quote(peer.account().name()) + ". Delaying attempt to reconnect for 30s";
        reject(CloseReason.DUPLICATE_ROUTE, RefusalCause.LINK_REJECTED.of(error));
    }

    private void deny(RefusalCause cause, String operation, byte[] subject, LeafPeer peer) {
        String error = "Permissions Violation for " + operation + " to " + Subjects.quote(subject);
        reject(CloseReason.PROTOCOL_VIOLATION, cause.of(error).in(peer.account().name()));
    }

    /** Closes the connection for a reason that would also close the next one. */
    private void reject(CloseReason reason, Refusal refusal) {
        postpone(LeafNodes.LONG_PAUSE_NANOS); // must come first: closing schedules the next attempt
        connection.fail(refusal.text(), reason, refusal);
    }

    /** Delays the next reconnect by {@code nanos}. */
    void postpone(long nanos) {
        // The remote server is the one that reconnects.
    }

    @Override
    public void onInterestEnded(PeerInterest interest) {
        LeafLink established = link;
        if (established != null) {
            established.remove(interest);
        }
    }

    @Override
    public void onAccountInterest(byte[] account, boolean isWanted) {
        onViolation(ProtocolError.UNKNOWN_OPERATION);
    }

    @Override
    public void onMessage(PeerMessage received) {
        LeafLink established = link;
        if (established == null) {
            onViolation(ProtocolError.AUTHORIZATION_VIOLATION);
            return;
        }
        connection.countReceived(1, received.size());
        connection.throttle().admit(received.size()); // delays the next operation, not this one
        Message message = received.message();
        MappedReplies.unmapSubject(message);
        LeafPeer peer = established.peer();
        switch (established.judge(received)) {
            case TAKEN -> established.receive(received, false, connection.loop().router());
            case FOR_GROUPS_ONLY ->
                established.receive(received, true, connection.loop().router());
            case FILTERED -> established.filtered(message);
            case DENIED ->
                established.reportDropped(
                        LeafRules.violationBy(message, peer.rules().in()));
            case VIOLATION ->
                deny(
                        RefusalCause.PUBLISH_DENIED,
                        "Publish",
                        message.subjectText().getBytes(StandardCharsets.UTF_8),
                        peer);
        }
    }

    /** A mapped message of the remote server, as it may be routed with regard to the subjects that it names; null if it may not. */
    @Nullable
    Message admit(Message message, Account account) {
        return message;
    }

    /** A message of the remote server, as it enters an account that verifies senders. A server that has not logged in here has no sender. */
    Message withSender(Message message, Router router) {
        return SenderHeader.removeFrom(message);
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        connection.refused(RefusalCause.LINK_REJECTED, "Leafnode Error " + text);
        LeafLink established = link;
        if (established != null && text.contains(ProtocolError.MAX_PAYLOAD.text())) {
            RemoteLimits limits = established.limits();
            if (!limits.payload().hasAllowance() && limits.largestSent() > 0) {
                // Both sides mostly have the same limit, and each further guess would cost a connection.
                nodes.learnedLimits().add(established.peer(), Math.min(limits.largestSent() - 1, nodes.maxPayload()));
            }
        }
    }

    @Override
    public void ended(CloseReason reason) {
        LeafLink established = link;
        if (established != null) {
            established.end();
        }
        nodes.ended(this, reason);
    }

    // ---- queries; any thread ----

    /** The remote server; null before the handshake is complete. */
    @Nullable
    LeafPeer peer() {
        LeafLink established = link;
        return established == null ? null : established.peer();
    }

    /** The statistics for monitoring; null before the handshake is complete. */
    @Nullable
    LeafFigures figures(boolean withSubscriptions) {
        LeafLink established = link;
        if (established == null) {
            return null;
        }
        LeafPeer peer = established.peer();
        return new LeafFigures(
                connection.figures(peer.info(), List.of(established.remote()), withSubscriptions),
                peer.name(),
                peer.account().name(),
                peer.isHub(),
                peer.isIsolated(),
                isWebSocket(),
                peer.info().text("version"),
                user());
    }

    /** The user that the remote server authenticated as; null for a solicited connection. */
    @Nullable
    UserIdentity user() {
        return null;
    }
}
