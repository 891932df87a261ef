package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.PermissionsHeader;
import dev.natsbroker.broker.message.BulkAck;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.MappingTable;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule for every subject that a user names and the server publishes to, so that nobody gains the server's rights.
 *
 * <ol>
 *   <li>It is never {@linkplain ServerSubjects#isApi one of an API}, whoever the user is. That is enforced where the server publishes, and so
 *       holds for stored configurations, too.
 *   <li>If the server itself takes the message, because the subject is {@linkplain CapturedSubjects captured} or has one of its prefixes, the
 *       user must be allowed to publish there.
 *   <li>Otherwise it is an inbox, or the user must be allowed to publish or to subscribe there.
 * </ol>
 *
 * <p>This class decides the last two, when the subject is named. Dead letter subjects, trace destinations and wills are stricter:
 * they always need the permission to publish. Thread-safe.
 */
public final class IndirectPublishing {
    private static final byte[] INBOX = "_INBOX.".getBytes(StandardCharsets.US_ASCII);

    /** Mappings and imports can form a cycle. */
    private static final int IMPORTS_MAX = 16;

    private IndirectPublishing() {}

    /**
     * Whether the user may name the message's reply subject. A client that responds does so with its own permissions, so a request to one may
     * name a third party. Allocates nothing.
     */
    public static boolean allowsReply(Permissions user, Account account, Message request) {
        byte[] reply = request.buffer();
        int offset = request.replyOffset();
        int length = request.replyLength();
        if (isInbox(reply, offset, length) || user.mayPublish(reply, offset, length)) {
            return true;
        }
        if (isReserved(reply, offset, length)) {
            return false;
        }
        return (user.maySubscribeTo(reply, offset, length)
                        && !account.captured().match(reply, offset, length))
                || !isAnsweredByServer(request, account);
    }

    /**
     * The reply subject or subject of a schedule that a leaf node may not name; null if there is none, and then it allocates nothing. The services of a
     * leaf node have reply subjects below the server's prefixes, so only one that is captured or belongs to an API needs a permission.
     */
    public static byte @Nullable [] deniedForLeafNode(Permissions leafNode, Account account, Message message) {
        byte[] reply = message.buffer();
        int offset = message.replyOffset();
        int length = message.replyLength();
        boolean isDenied = message.hasReply()
                && !message.awaitsAck()
                && !ServerSubjects.isFlowControl(reply, offset, length)
                && (ServerSubjects.isApi(reply, offset, length)
                        || account.captured().match(reply, offset, length))
                && !leafNode.mayPublish(reply, offset, length)
                && isAnsweredByServer(message, account);
        if (isDenied || (acknowledgesThroughImport(account, message) && !leafNode.mayPublish(reply, offset, length))) {
            return Arrays.copyOfRange(reply, offset, offset + length);
        }
        return ScheduleSubjects.deniedForLeafNode(leafNode, account, message);
    }

    /** The response of an imported service enters the account without anybody's permissions. */
    private static boolean acknowledgesThroughImport(Account account, Message request) {
        return request.awaitsAck()
                && account.captured()
                        .isImported(request.subjectBuffer(), request.subjectOffset(), request.subjectLength())
                && account.streamNames().containStreamOfReply(request);
    }

    /** Whether a device may name this response topic. Only clients respond there, with their own permissions. */
    public static boolean allowsResponseTopic(Permissions user, byte[] subject) {
        return !ServerSubjects.isOwn(subject, 0, subject.length) || user.mayPublish(subject, 0, subject.length);
    }

    /**
     * Whether a permit to respond can cover this message. The requester has chosen its subject, so that must lead to none of the server's own, except
     * where the server awaits a response. And the permit to answer one delivery does not cover the acknowledgement of others.
     */
    public static boolean isResponse(Account account, Message message) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        return !BulkAck.isOne(message)
                && (ServerSubjects.isOwnReply(subject, offset, length)
                        || !leadsToServer(account, subject, offset, length, IMPORTS_MAX));
    }

    private static boolean leadsToServer(Account account, byte[] subject, int offset, int length, int importsLeft) {
        if (importsLeft == 0 || ServerSubjects.isOwn(subject, offset, length)) {
            return true;
        }
        List<ImportedService> imports = account.captured().imports();
        for (int i = 0; i < imports.size(); i++) {
            Account exporter = imports.get(i).exporter();
            byte[] exported = imports.get(i).exportedName(subject, offset, length);
            byte[] there = exported == null ? null : mapped(exporter, exported);
            if (there != null && leadsToServer(exporter, there, 0, there.length, importsLeft - 1)) {
                return true;
            }
        }
        return false;
    }

    private static byte[] mapped(Account account, byte[] subject) {
        MappingTable mappings = account.mappings();
        byte[] mapped = mappings == null ? null : mappings.map(subject, 0, subject.length);
        return mapped == null || mapped == MappingTable.UNCHANGED ? subject : mapped;
    }

    private static boolean isAnsweredByServer(Message request, Account account) {
        byte[] subject = request.subjectBuffer();
        int offset = request.subjectOffset();
        int length = request.subjectLength();
        return isReserved(subject, offset, length) || account.captured().isAnswered(subject, offset, length);
    }

    /**
     * Whether the user may have messages published to all subjects of a valid filter, as a destination or a deliver subject. Whoever manages all
     * streams sets these up for other users' subscriptions, and needs no permission to subscribe.
     */
    public static boolean allowsDestination(Permissions user, Account account, byte[] filter) {
        if (isInbox(filter, 0, filter.length) || user.mayPublishToAll(filter)) {
            return true;
        }
        return !isTakenByServer(account, filter)
                && (user.maySubscribeToAll(filter) || (user.managesStreams() && !user.deniesPublishing(filter)));
    }

    /** Whether a destination needs the permission to publish. A leading wildcard stands for the server's prefixes too. */
    public static boolean isTakenByServer(Account account, byte[] filter) {
        return Subjects.literalPrefix(filter).length == 0
                || isReserved(filter, 0, filter.length)
                || account.captured().overlap(filter);
    }

    /**
     * Whether the user may name this filter below a prefix of a mirror or source. Such subjects are meant to lead to another account or domain,
     * so only a stream that would store their messages needs a permission.
     */
    public static boolean allowsOrigin(Permissions user, Account account, byte[] filter) {
        return user.mayPublishToAll(filter) || !isStored(account, filter);
    }

    /** Whether a stream captures any subject of a valid filter, or may do so once it has been created. */
    public static boolean isStored(Account account, byte[] filter) {
        return ServerSubjects.isOfStore(filter, 0, filter.length)
                || account.captured().streamsOverlap(filter);
    }

    /** Whether a service import takes messages of the filter to any account but {@code requester}. */
    public static boolean leadsToThirdAccount(Account account, byte[] filter, @Nullable String requester) {
        return account.captured().imports().stream()
                .filter(service -> !service.exporter().name().equals(requester))
                .anyMatch(service -> Subjects.collides(service.filter(), filter));
    }

    /** A request as it enters the exporter's account. The permissions that it carries are about the importer's subjects, and do not apply there. */
    public static Message imported(Message request, Account importer, Account exporter) {
        // A server without JetStream reaches the account's own streams by way of the system account.
        return exporter == importer || exporter.isSystem() ? request : PermissionsHeader.removeFrom(request);
    }

    private static boolean isReserved(byte[] subject, int offset, int length) {
        return ServerSubjects.isOfService(subject, offset, length) || ServerSubjects.isOfStore(subject, offset, length);
    }

    private static boolean isInbox(byte[] subject, int offset, int length) {
        return length > INBOX.length && Subjects.equal(INBOX, 0, subject, offset, INBOX.length);
    }
}
