package dev.natsbroker.broker.cluster.leaf;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.auth.SubjectAliases;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.ServiceResponses;
import dev.natsbroker.broker.subject.AccountFunctions;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which {@link Permissions} judge what crosses a leaf node connection. In each direction, the receiving server is a subscriber. Thread-safe.
 *
 * @param out what the remote server may get
 * @param in what this server takes
 * @param user those of the remote server's user; null if it is unrestricted, or has not logged in here
 * @param responses the requests that the remote server may additionally respond to; null if its user has no such permission
 * @param shared all but the JetStream subjects that are local to each side
 * @param isHub whether the remote server is the hub
 */
record LeafRules(
        Permissions out,
        Permissions in,
        @Nullable Permissions user,
        @Nullable ResponsePermits responses,
        Permissions shared,
        Account account,
        boolean isHub) {
    private static final String ACK = "$JS.ACK.";
    private static final byte[] API_REQUEST = "$JS.API.INFO".getBytes(UTF_8);
    private static final Permissions WITHOUT_REPLICAS = compile(SubjectRules.allowAll(), List.of("$NRG.>"));

    /** The rules of the side that has accepted the connection, and got {@code connect}. */
    static LeafRules ofAccepted(
            PeerHandshake connect,
            @Nullable Permissions user,
            @Nullable ResponsePermits responses,
            List<String> apart,
            Account account) {
        PermissionOptions granted = user == null ? PermissionOptions.allowAll() : user.options();
        return new LeafRules(
                narrow(
                        granted.subscribe(),
                        AccountFunctions.ofDenyList(connect.text("remote_account"), account.name())
                                .resolve(connect.texts("deny_pub")),
                        connect.is("is_hub") ? List.of() : apart,
                        account),
                compile(granted.publish(), List.of()).ofLeafNodeIn(account.aliases(), List.of()),
                user,
                responses,
                compile(SubjectRules.allowAll(), apart),
                account,
                connect.is("is_hub"));
    }

    /** The rules of the side that has solicited the connection, and was told its permissions in {@code info}. */
    static LeafRules ofSolicited(PeerHandshake info, LeafRemoteOptions remote, List<String> apart, Account account) {
        Permissions shared = compile(SubjectRules.allowAll(), apart);
        SubjectRules told = info.rules("import");
        // The others are about the hub's own JetStream, and must not deny this server's domain.
        List<String> aboutShared = told.deny().stream()
                .filter(entry -> remote.hub() || shared.maySubscribeToPartOf(entry.getBytes(UTF_8), null))
                .toList();
        List<String> redundant = remote.hub() ? List.of() : apart;
        AccountFunctions functions = AccountFunctions.ofDenyList(account.name(), info.text("remote_account"));
        return new LeafRules(
                narrow(info.rules("export"), functions.resolve(remote.denyExports()), redundant, account),
                narrow(
                        new SubjectRules(told.allow(), aboutShared),
                        functions.resolve(remote.denyImports()),
                        redundant,
                        account),
                null,
                null,
                shared,
                account,
                !remote.hub());
    }

    /**
     * Adds a deny list of the remote, which the other server's allow list cannot override. An entry that only repeats what keeps the two JetStreams
     * apart leaves their domains open.
     */
    private static Permissions narrow(SubjectRules told, List<String> denied, List<String> redundant, Account account) {
        List<String> own = wellFormed(denied.stream().filter(entry -> !redundant.contains(entry)));
        return compile(told, own).ofLeafNodeIn(account.aliases(), own);
    }

    /** The lists may come from the other server: a malformed entry matches nothing. */
    private static Permissions compile(SubjectRules rules, List<String> alsoDenied) {
        List<String> allowed = rules.allow() == null ? null : wellFormed(rules.allow().stream());
        List<String> denied = wellFormed(Stream.concat(alsoDenied.stream(), rules.deny().stream()));
        return allowed != null && allowed.isEmpty()
                ? Permissions.NONE
                : Permissions.of(
                        new PermissionOptions(SubjectRules.allowAll(), new SubjectRules(allowed, denied), null));
    }

    private static List<String> wellFormed(Stream<String> entries) {
        return entries.filter(entry -> Stream.of(entry.strip().split("\\s+", 2)).allMatch(Subjects::isValid))
                .toList();
    }

    /** Whether both sides have the same JetStream. */
    boolean sharesJetStream() {
        return isShared(API_REQUEST, 0, API_REQUEST.length);
    }

    private boolean isShared(byte[] b, int off, int len) {
        return b[off] != '$' || shared.mayReceive(b, off, len, null);
    }

    /** A leaf node with an empty default_js_domain sends JetStream API requests to its hub on purpose. */
    private boolean isKeptOut(byte[] b, int off, int len) {
        return (isHub || account.isSystem() || RoutedSubjects.contain(b, off, len)) && !isShared(b, off, len);
    }

    // ---- outbound ----

    /** Whether the remote server must know that it may not subscribe. It need not know the aliases, and wildcards are filtered per message. */
    boolean forbidsSubscription(byte[] subject) {
        int length = subject.length;
        return Subjects.isLiteral(subject, 0, length)
                && !(isShared(subject, 0, length) && out.mayForwardAsNamed(subject, 0, length));
    }

    /** Whether a message may be sent, if only to some queue group. */
    boolean maySend(Message message) {
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        return isShared(b, off, len) && out.mayForwardAsNamed(b, off, len) && out.mayReceive(b, off, len, null);
    }

    /** Whether a message may be sent to plain subscriptions, or to one of these queue groups. */
    boolean maySend(Message message, QueueNames queues) {
        return isShared(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                && passesForAny(out, message, queues);
    }

    /** Whether a request to a domain is not sent only because its subject without the domain is denied. */
    boolean closesDomainTo(Message message) {
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        return account.aliases().isOfDomain(b, off, len)
                && out.mayForwardAsNamed(b, off, len)
                && !out.mayReceive(b, off, len, null);
    }

    boolean maySendToQueue(Message message, byte[] queue) {
        return passes(out, message, queue);
    }

    /**
     * Whether a consumer's message belongs to a denied MQTT topic. Devices read through consumers that their server creates, so the permissions for
     * the JetStream API, which decide about all other messages, cannot tell topics apart. A mirror or source gets the whole stream.
     */
    boolean withholds(Message delivery, byte @Nullable [] queue) {
        if (!out.hasSubscribeDeny() || !delivery.isShownAsAnother()) {
            return false;
        }
        byte[] b = delivery.shownBuffer();
        int off = delivery.shownOffset();
        int len = delivery.shownLength();
        return SubjectAliases.isOfTopic(b, off, len)
                && (out.deniesTopic(b, off, len) || (user != null && !user.mayReceive(b, off, len, queue)))
                && !ServerSubjects.isInboxOfStream(
                        delivery.subjectBuffer(), delivery.subjectOffset(), delivery.subjectLength());
    }

    /** Whether an ack for a consumer on the other side is not sent, only because the allow list lacks it. */
    boolean omitsAck(Message message) {
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        return ServerSubjects.isAck(b, off, len)
                && out.mayReceive(b, off, len, null)
                && !account.streamNames().containStreamOfAck(b, off, len);
    }

    /**
     * Records that {@code message} is sent to the remote server, which may then respond to it. A leaf node can name any ack subject as a reply
     * subject, so over two connections it could give itself permits for the consumers of this side.
     */
    void sending(Message message, MessageSource from) {
        if (responses != null
                && message.hasReply()
                && !(from.origin() != null && account.streamNames().containStreamOfReply(message))) {
            responses.allow(message.buffer(), message.replyOffset(), message.replyLength());
        }
    }

    // ---- inbound ----

    /** Whether the hub may have messages for a local subscription. */
    boolean mayAsk(byte[] subject, byte @Nullable [] queue) {
        return in.maySubscribeToPartOf(subject, queue) && shared.maySubscribeToPartOf(subject, null);
    }

    /** Whether the remote server may publish to the subject here. */
    boolean mayReceive(byte[] b, int off, int len) {
        return !isKeptOut(b, off, len) && permits(b, off, len);
    }

    /** The same by the permissions alone, whether or not both sides share the subject. */
    boolean permits(byte[] b, int off, int len) {
        return user == null
                ? in.mayForward(b, off, len, null)
                : user.mayPublishAsNamed(b, off, len) && in.mayReceive(b, off, len, null);
    }

    /** A response to another account needs no entry in an allow list, and no permit, of which a streamed response would need many. */
    private boolean isAwaitedResponse(byte[] b, int off, int len, MatchCache receivers) {
        return ServerSubjects.isServiceReply(b, off, len)
                && in.mayReceive(b, off, len, null)
                && ServiceResponses.areAwaitedOn(b, off, len, receivers);
    }

    /** What becomes of a message that has arrived for these queue groups. Uses up a response permit if it needs one. */
    Arrival judge(Message message, QueueNames queues, MatchCache receivers) {
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        if (mayReceive(b, off, len) || isAwaitedResponse(b, off, len, receivers)) {
            return Arrival.TAKEN;
        }
        if (responses != null && responses.use(b, off, len)) {
            return IndirectPublishing.isResponse(account, message) ? Arrival.TAKEN : Arrival.DENIED;
        }
        if (isKeptOut(b, off, len)) {
            return Arrival.FILTERED;
        }
        if (user == null && passesForAny(in, message, queues)) {
            return Arrival.FOR_GROUPS_ONLY;
        }
        boolean isListed = user == null ? in.mayForwardAsNamed(b, off, len) : user.mayPublishAsNamed(b, off, len);
        if (in.deniesTopic(b, off, len) || (isHub && !isListed)) {
            return Arrival.FILTERED;
        }
        return isListed || b[off] == '$' || ServerSubjects.isServiceReply(b, off, len)
                ? Arrival.DENIED
                : Arrival.VIOLATION;
    }

    /** The text for the log and the finding about a message that {@code direction} denies. */
    static String violationBy(Message message, Permissions direction) {
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        boolean isOmittedAck = ServerSubjects.isAck(b, off, len) && direction.mayReceive(b, off, len, null);
        return "Publish Violation - Subject " + Subjects.quote(b, off, len)
                + (isOmittedAck ? remedyForAck(b, off, len) : direction.explainReceiving(b, off, len));
    }

    /** Names the entry that an allow list needs for the acks of this consumer, in the format that is in use. */
    private static String remedyForAck(byte[] b, int off, int len) {
        int end = off + len;
        int stream = SubjectAliases.streamInAck(b, off, len);
        int consumerEnd = Subjects.tokenEnd(b, Math.min(end, Subjects.tokenEnd(b, stream, end) + 1), end);
        String entry = ACK + (stream - off > ACK.length() ? "*.*." : "")
                + new String(b, stream, consumerEnd - stream, UTF_8) + ".>";
        return ": to let the leaf node use this consumer, allow " + Subjects.quote(entry)
                + " in the publish permissions of its user";
    }

    /** Whether {@code message} may be responded to. Replicas trust anything that a server of their cluster publishes, even a response. */
    boolean mayAnswer(Message message) {
        return !account.isSystem()
                || !message.hasReply()
                || WITHOUT_REPLICAS.mayReceive(message.buffer(), message.replyOffset(), message.replyLength(), null);
    }

    private static boolean passesForAny(Permissions direction, Message message, QueueNames queues) {
        boolean passes = passes(direction, message, null);
        for (int i = 0; i < queues.count() && !passes; i++) {
            passes = passes(direction, message, queues.name(i));
        }
        return passes;
    }

    private static boolean passes(Permissions direction, Message message, byte @Nullable [] queue) {
        return direction.mayForward(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), queue);
    }

    /** What becomes of an inbound message. */
    enum Arrival {
        TAKEN,
        /** The allow list has its subject only for a queue group. */
        FOR_GROUPS_ONLY,
        /** It is dropped, as the remote server would have done if it had known. */
        FILTERED,
        /** It is dropped and reported. */
        DENIED,
        /** The remote server has ignored its permissions, and is disconnected. */
        VIOLATION
    }
}
