package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.OversizedMessages;
import dev.natsbroker.broker.cluster.PeerMessages;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.link.LinkedSink;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.ClientCluster;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The outbound link of one account to another cluster, which forwards messages for the subscribers there. Owned by the connection's event
 * loop, except for {@link #forward}.
 */
final class GatewayLink implements LinkedSink {
    private static final long REPLY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final byte[] SID = {'g'};

    private final OutboundGateway gateway;
    private final OutboundLink link;
    private final Account account;
    private final RemoteInterest remote;
    private final String ownCluster;
    private final RecentInterest recent;
    private final PeerMessages messages;
    private final PeerMessages requests;
    /** The replies that the remote cluster expects, with the prefixed subjects under which they must be sent. */
    private final Map<String, byte[]> replies = new ConcurrentHashMap<>();

    /** @param replyPrefix the prefix for the reply subjects of this server's requests */
    GatewayLink(
            OutboundGateway gateway, Account account, String ownCluster, RecentInterest recent, byte[] replyPrefix) {
        this.gateway = gateway;
        this.link = gateway.connection().link();
        this.account = account;
        this.remote = new RemoteInterest(account, this, gateway.connection());
        this.ownCluster = ownCluster;
        this.recent = recent;
        this.messages = PeerMessages.ofRoute((account.name() + ' ').getBytes(StandardCharsets.UTF_8));
        this.requests = messages.withReplyPrefix(replyPrefix);
    }

    Account account() {
        return account;
    }

    /** The interest of the remote cluster. */
    RemoteInterest remote() {
        return remote;
    }

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.GATEWAY;
    }

    /** {@inheritDoc} Each server sends what its own clients publish; nothing passes through a cluster to a third one. */
    @Override
    public boolean takesFrom(MessageSource from, boolean isForGroup) {
        return from.kind() != ConnectionKind.ROUTE
                && from.kind() != ConnectionKind.GATEWAY
                && queueRetry().allowsHop(from);
    }

    @Override
    public TracedConnection traced() {
        return gateway.traced();
    }

    @Override
    public int rank() {
        return gateway.rank();
    }

    @Override
    public QueueRetry queueRetry() {
        return gateway.queueRetry();
    }

    @Override
    public boolean takesRetryFrom(MessageSource from) {
        return queueRetry() == QueueRetry.COUNTED;
    }

    @Override
    public OutboundLink link() {
        return link;
    }

    @Override
    public boolean forward(Message published, MessageSource from, QueueNames queues, DeliveryBatch batch) {
        if (gateway.isClosing()) {
            return false;
        }
        // A copy would lose the hidden prefix. Such a message is from another cluster anyway.
        Message message = from.hidesReply() ? published : ClientCluster.addTo(published, ownCluster);
        if (OversizedMessages.lineLength(message, queues) > gateway.maxControlLine()) {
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
        account.traffic().countSent(ConnectionKind.GATEWAY, 1, message.bodyLength(), batch);
        return true;
    }

    private void withhold(Message message, QueueNames queues, DeliveryBatch batch) {
        int max = gateway.maxControlLine();
        Message notice =
                gateway.connection().oversized().withhold(message, account, OversizedMessages.lineTooLong(max), batch);
        if (notice != null && gateway.takesHeaders() && OversizedMessages.lineLength(notice, queues) <= max) {
            forward(notice, MessageSource.SYSTEM, queues, batch);
        }
    }

    private void write(Staging target, Message message, MessageSource from, QueueNames queues) {
        byte[] reply = replies.isEmpty() ? null : replies.get(subjectOf(message));
        if (reply != null) {
            byte[] buffer = message.subjectBuffer();
            int offset = message.subjectOffset();
            int length = message.subjectLength();
            message.reroute(reply, 0, reply.length);
            messages.append(target, message, queues, gateway.takesHeaders());
            message.reroute(buffer, offset, length); // restored for the next receiver
        } else if (from.hidesReply()) { // a retry, whose reply goes to the cluster of the requester
            GatewayReplies.restore(message);
            messages.append(target, message, queues, gateway.takesHeaders());
            GatewayReplies.hideAgain(message);
        } else {
            PeerMessages form = message.hasReply() && recent.hasReplyOf(message) ? requests : messages;
            form.append(target, message, queues, gateway.takesHeaders());
        }
    }

    private static String subjectOf(Message message) {
        return new String(
                message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), StandardCharsets.ISO_8859_1);
    }

    /** Registers that a reply to {@code mapped} must be sent to the remote cluster, even if its interest has not been announced yet. */
    void expect(byte[] mapped) {
        byte[] plain = GatewayReplies.plain(mapped);
        String subject = new String(plain, StandardCharsets.ISO_8859_1);
        if (replies.putIfAbsent(subject, mapped) == null) {
            Subscription awaited = new Subscription(this, plain, null, SID);
            account.interest().add(awaited);
            link.loop()
                    .run(() -> link.loop().timers().after(REPLY_NANOS, () -> {
                        account.interest().remove(awaited);
                        replies.remove(subject);
                    }));
        }
    }

    void end() {
        remote.clear();
    }
}
