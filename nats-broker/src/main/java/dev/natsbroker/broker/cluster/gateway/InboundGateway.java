package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.link.LinkRole;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.ClientCluster;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.Tracing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An inbound gateway connection, which receives messages from another cluster and announces the interest of this whole cluster to it. */
final class InboundGateway extends Gateway {
    /** Selects the subscriptions of this cluster. */
    private static final Predicate<Subscription> OF_CLUSTER =
            subscription -> subscription.sink().isAnnounced()
                    || subscription.sink() instanceof LinkSink link && link.kind() == ConnectionKind.ROUTE;

    private static final byte[] STAND_IN_SID = {'g'};

    private final MessageSource source;
    private final InterestAnnouncer announcer;
    private final Map<String, Followed> followed = new HashMap<>();
    private final UnwantedAccounts unwanted;
    private List<String> advertisedUrls = List.of();
    private String remoteName = "";
    private boolean hasConnected;
    private boolean verifiesSenders;
    private QueueRetry queueRetry = QueueRetry.UNKNOWN;
    private volatile @Nullable PeerHandshake peer;
    /** The account of the last message, and its receivers; null if this server does not have it. */
    private byte @Nullable [] latestName;

    private @Nullable MatchCache latest;

    /** An account whose interest is announced. */
    private record Followed(Account account, InterestListener listener) {}

    InboundGateway(PeerConnection connection, Gateways gateways) {
        super(connection, gateways);
        this.source = MessageSource.ofServer(ConnectionKind.GATEWAY, null, connection.queues());
        this.announcer = new InterestAnnouncer(connection, this::maxControlLine);
        this.unwanted = new UnwantedAccounts(connection);
    }

    @Override
    public void opened() {
        introduce();
    }

    private void introduce() {
        PeerHandshake introduction = gateways.introduction();
        advertisedUrls = introduction.texts("gateway_urls");
        connection.send(introduction.line("INFO"));
    }

    /** Resends INFO if the servers of this cluster have changed since it was last sent. */
    void introduceAgain() {
        if (!isClosing() && !advertisedUrls.equals(gateways.events().gatewayUrls())) {
            introduce();
            connection.flush();
        }
    }

    @Override
    public boolean connectRequired() {
        return !hasConnected;
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("CONNECT", bytes, offset, length);
        if (said == null) {
            return;
        }
        decide();
        gateways.check(said, connection, rejection -> connection.loop().run(() -> checked(rejection)));
    }

    private void checked(@Nullable String rejection) {
        decided();
        hasConnected = true;
        if (rejection == null) {
            connection.resumeDecoding();
        } else {
            connection.fail(
                    rejection,
                    rejection.equals(ProtocolError.AUTHORIZATION_VIOLATION.text())
                            ? CloseReason.AUTHENTICATION_FAILURE
                            : CloseReason.WRONG_PORT);
            connection.flush();
        }
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("INFO", bytes, offset, length);
        if (said == null) {
            return;
        }
        String name = said.text("gateway");
        if (peer != null) {
            gateways.heard(name, said.texts("gateway_urls"));
            return;
        }
        connection.named(said.serverName());
        if (!gateways.isWelcome(name)) {
            connection.fail("Connection to gateway " + Subjects.quote(name) + " rejected", CloseReason.WRONG_PORT);
            return;
        }
        if (rejectsName(said)) {
            return;
        }
        peer = said;
        remoteName = name;
        queueRetry = said.queueRetry();
        verifiesSenders = said.is(PeerHandshake.VERIFIES_SENDERS);
        gateways.joined(this, name, said.texts("gateway_urls"));
        introduceAgain(); // a server may have joined during the handshake
        connection.established(LinkRole.GATEWAY, said.serverId(), said.serverName());
        gateways.accounts().all().forEach(this::announce);
        connection.ping();
        connection.flush();
        connection.logInfo(
                "Inbound gateway connection from " + Subjects.quote(name) + " (" + said.serverId() + ") registered");
    }

    /** Announces the current interest in {@code account}, and all later changes. */
    void announce(Account account) {
        Followed before = followed.get(account.name());
        if (isClosing() || peer == null || account.isRemoved() || before != null && before.account() == account) {
            return;
        }
        if (before != null) { // the account was removed from the configuration and added again as a new instance
            withdraw(before.account());
        }
        latestName = null; // the cached account may be unknown or the old instance
        unwanted.welcome(account.name());
        connection.send(gateways.command(Gateways.ALL_INTEREST_BEGINS, account).line("INFO"));
        connection.flush();
        String name = account.name();
        InterestListener listener = announcer.listenerForAny((key, count, target) -> write(name, key, count, target));
        followed.put(name, new Followed(account, listener));
        account.interest().followAlike(OF_CLUSTER, listener);
        connection.flush();
        connection.send(gateways.command(Gateways.ALL_INTEREST_ENDS, account).line("INFO"));
        connection.flush();
    }

    /** Withdraws the interest in a removed account, and lets go of it. */
    void withdraw(Account account) {
        latestName = null;
        latest = null;
        String name = account.name();
        Followed known = followed.get(name);
        if (known != null && known.account() == account) {
            followed.remove(name);
            // The new listener starts before the old one stops, so that no subscription is missed.
            InterestListener withdrawal = announcer.listenerForAny((key, count, target) -> write(name, key, 0, target));
            account.interest().followAlike(OF_CLUSTER, withdrawal);
            account.interest().unfollow(known.listener());
            account.interest().unfollow(withdrawal);
        }
    }

    private static void write(String account, InterestKey key, int count, Staging target) {
        byte[] queue = key.queue();
        String group = queue == null ? "" : " " + new String(queue, StandardCharsets.UTF_8);
        // The size of a queue group is irrelevant to other clusters: they either have local members or none.
        String members = queue == null || count == 0 ? "" : " 1";
        target.append(("RS" + (count > 0 ? "+ " : "- ") + account + " "
                        + new String(key.subject(), StandardCharsets.UTF_8) + group + members + "\r\n")
                .getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void onMessage(PeerMessage received) {
        connection.countReceived(1, received.size());
        MatchCache receivers = receiversOf(received);
        if (receivers == null) {
            return;
        }
        DeliveryBatch batch = connection.loop().router().batch();
        receivers.account().traffic().countReceived(ConnectionKind.GATEWAY, 1, received.size(), batch);
        Message verified =
                verifiesSenders ? received.message() : receivers.account().withoutClaimedSender(received.message());
        // nats-server and release 0.10 do not name their cluster.
        Message message = ClientCluster.addTo(verified, remoteName);
        source.retryHops(queueRetry.hopsOf(received.queues()));
        source.hidesReply(message.hasReply() && GatewayReplies.hide(message, receivers.account(), gateways.replies()));
        if (GatewayReplies.isReply(message)) {
            publishReply(message, receivers);
        } else {
            publish(message, receivers);
        }
    }

    /** A reply via the other cluster may overtake the requester's subscription, which is propagated over a route. */
    private void publishReply(Message reply, MatchCache receivers) {
        LinkSink trace = gateways.events().linkForReply(reply, receivers);
        GatewayReplies.arrive(reply);
        if (trace == null) {
            publish(reply, receivers);
            return;
        }
        // Added as a subscription, so that the route gets the reply only once even if the real subscription arrives
        // meanwhile.
        int offset = reply.subjectOffset();
        byte[] subject = Arrays.copyOfRange(reply.subjectBuffer(), offset, offset + reply.subjectLength());
        Subscription standIn = new Subscription(trace, subject, null, STAND_IN_SID);
        receivers.account().interest().add(standIn);
        try {
            publish(reply, receivers);
        } finally {
            receivers.account().interest().remove(standIn);
        }
    }

    private void publish(Message message, MatchCache receivers) {
        Router router = connection.loop().router();
        if (Tracing.isAskedFor(message, receivers)) {
            router.tracing().publish(message, receivers, source, connection.traced(ConnectionKind.GATEWAY, peer));
        } else {
            router.publish(message, receivers, source);
        }
    }

    private @Nullable MatchCache receiversOf(PeerMessage received) {
        if (latestName != null && received.isOfAccount(latestName)) {
            return latest;
        }
        byte[] name = received.account();
        latestName = name;
        String text = name == null ? "" : new String(name, StandardCharsets.UTF_8);
        Account account = gateways.accounts().find(text);
        if (account == null) {
            unwanted.reject(text);
        }
        latest = account == null ? null : connection.loop().router().cacheOf(account);
        return latest;
    }

    @Override
    public void ended(CloseReason reason) {
        followed.values().forEach(each -> each.account().interest().unfollow(each.listener()));
        followed.clear();
        gateways.ended(this);
    }

    // ---- any thread ----

    /** The name of the remote cluster; empty before the handshake is complete. */
    String clusterName() {
        PeerHandshake said = peer;
        return said == null ? "" : said.text("gateway");
    }

    /** The statistics for monitoring; null before the handshake is complete. */
    @Nullable
    PeerFigures figures() {
        PeerHandshake said = peer;
        return said == null ? null : connection.figures(said, List.of(), false);
    }

    /** Signals another cluster to stop sending messages of accounts that this server does not have. Owned by the connection's event loop. */
    private static final class UnwantedAccounts {
        /** Limits the memory for account names, which the remote server controls. Messages of further accounts are dropped silently. */
        private static final int CHARACTERS_MAX = 64 << 10;

        private final PeerConnection connection;
        private final Set<String> told = new HashSet<>();
        private int characters;

        UnwantedAccounts(PeerConnection connection) {
            this.connection = connection;
        }

        /** Handles a message for this unknown account. */
        void reject(String account) {
            if (characters + account.length() <= CHARACTERS_MAX && told.add(account)) {
                characters += account.length();
                send("A- ", account);
            }
        }

        /** Handles the creation of the account. */
        void welcome(String account) {
            if (told.remove(account)) {
                characters -= account.length();
                send("A+ ", account);
            }
        }

        private void send(String verb, String account) {
            connection.send((verb + account + "\r\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
