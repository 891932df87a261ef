package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Replies to requests that have crossed from one cluster to another. A requester may listen to its reply subject for so short a time that the other
 * cluster does not know of it yet. Then the request carries {@code _GR_.<cluster>.<server>.} before its reply subject, and the reply finds its way
 * back by these two names.
 */
public final class GatewayReplies {
    /** The length of the short names of clusters and servers. */
    public static final int NAME_LENGTH = 6;

    private static final byte[] MARK = "_GR_.".getBytes(StandardCharsets.US_ASCII);
    private static final int PREFIX_LENGTH = MessageSource.HIDDEN_REPLY_LENGTH;

    private GatewayReplies() {}

    /** Learns of requests whose replies have to go to another cluster. Thread-safe. */
    public interface Listener {
        /** Nobody wants to know. */
        Listener NONE = (account, cluster, mapped) -> {};

        /**
         * A reply in {@code account} has to go to {@code cluster}.
         *
         * @param cluster the short name
         * @param mapped the whole reply subject, with the names before it
         */
        void expect(Account account, String cluster, byte[] mapped);
    }

    /** What stands before the reply subjects of requests of this server. */
    public static byte[] prefix(String cluster, String serverId) {
        return (new String(MARK, StandardCharsets.US_ASCII)
                        + Hashes.shortName(cluster, NAME_LENGTH)
                        + '.'
                        + Hashes.shortName(serverId, NAME_LENGTH)
                        + '.')
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** The reply subject without the names before it. */
    public static byte[] plain(byte[] mapped) {
        byte[] plain = new byte[mapped.length - PREFIX_LENGTH];
        System.arraycopy(mapped, PREFIX_LENGTH, plain, 0, plain.length);
        return plain;
    }

    /** Whether a message is such a reply. */
    public static boolean isReply(Message message) {
        return begins(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** Whether such a reply is for the server with this short name. */
    public static boolean isFor(Message reply, byte[] server) {
        int from = reply.subjectOffset() + MARK.length + NAME_LENGTH + 1;
        return Arrays.equals(reply.subjectBuffer(), from, from + NAME_LENGTH, server, 0, server.length);
    }

    /** Takes the names away from the subject of a reply that has arrived in its cluster. */
    public static void arrive(Message reply) {
        reply.reroute(
                reply.subjectBuffer(), reply.subjectOffset() + PREFIX_LENGTH, reply.subjectLength() - PREFIX_LENGTH);
    }

    /**
     * Takes the names away from the reply subject of a request, so that receivers see what the requester wrote.
     *
     * @return whether there were any; then {@link #restore} gives them back for other servers
     */
    public static boolean hide(Message request, Account account, Listener listener) {
        if (!begins(request.buffer(), request.replyOffset(), request.replyLength())) {
            return false;
        }
        byte[] mapped = new byte[request.replyLength()];
        System.arraycopy(request.buffer(), request.replyOffset(), mapped, 0, mapped.length);
        String cluster = new String(mapped, MARK.length, NAME_LENGTH, StandardCharsets.US_ASCII);
        listener.expect(account, cluster, mapped);
        request.moveReply(PREFIX_LENGTH);
        return true;
    }

    /** Shows the names again that {@link #hide} has taken away. */
    public static void restore(Message request) {
        request.moveReply(-PREFIX_LENGTH);
    }

    /** Hides them again after {@link #restore}. */
    public static void hideAgain(Message request) {
        request.moveReply(PREFIX_LENGTH);
    }

    private static boolean begins(byte[] buffer, int offset, int length) {
        if (length <= PREFIX_LENGTH) {
            return false;
        }
        for (int i = 0; i < MARK.length; i++) {
            if (buffer[offset + i] != MARK[i]) {
                return false;
            }
        }
        return true;
    }
}
