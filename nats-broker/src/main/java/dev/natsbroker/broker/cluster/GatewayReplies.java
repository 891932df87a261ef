package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Routes replies to requests that crossed a gateway. A requester may have subscribed to its reply subject so recently that the remote cluster
 * does not know of the subscription yet. The reply subject is then prefixed with {@code _GR_.<cluster>.<server>.}, and the reply is routed
 * back by these two names.
 */
public final class GatewayReplies {
    /** The length of the short names of clusters and servers. */
    public static final int NAME_LENGTH = 6;

    private static final byte[] MARK = "_GR_.".getBytes(StandardCharsets.US_ASCII);
    private static final int PREFIX_LENGTH = MessageSource.HIDDEN_REPLY_LENGTH;

    private GatewayReplies() {}

    /** Is notified of requests whose replies have to go to another cluster. Thread-safe. */
    public interface Listener {
        /** A listener that does nothing. */
        Listener NONE = (account, cluster, mapped) -> {};

        /**
         * A reply in {@code account} has to go to {@code cluster}.
         *
         * @param cluster the short name
         * @param mapped the full reply subject, including the prefix
         */
        void expect(Account account, String cluster, byte[] mapped);
    }

    /** The prefix for the reply subjects of this server's requests. */
    public static byte[] prefix(String cluster, String serverId) {
        return (new String(MARK, StandardCharsets.US_ASCII)
                        + Hashes.shortName(cluster, NAME_LENGTH)
                        + '.'
                        + Hashes.shortName(serverId, NAME_LENGTH)
                        + '.')
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the reply subject without the prefix. */
    public static byte[] plain(byte[] mapped) {
        byte[] plain = new byte[mapped.length - PREFIX_LENGTH];
        System.arraycopy(mapped, PREFIX_LENGTH, plain, 0, plain.length);
        return plain;
    }

    /** Whether the subject of a message has the gateway reply prefix. */
    public static boolean isReply(Message message) {
        return begins(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** Whether a prefixed reply is addressed to the server with this short name. */
    public static boolean isFor(Message reply, byte[] server) {
        int from = reply.subjectOffset() + MARK.length + NAME_LENGTH + 1;
        return Arrays.equals(reply.subjectBuffer(), from, from + NAME_LENGTH, server, 0, server.length);
    }

    /** Strips the prefix from the subject of a reply that has arrived in its destination cluster. */
    public static void arrive(Message reply) {
        reply.reroute(
                reply.subjectBuffer(), reply.subjectOffset() + PREFIX_LENGTH, reply.subjectLength() - PREFIX_LENGTH);
    }

    /**
     * Strips the prefix from the reply subject of a request, so that receivers see the original reply subject.
     *
     * @return whether there was a prefix; if so, {@link #restore} puts it back for other servers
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

    /** Restores the prefix that {@link #hide} stripped. */
    public static void restore(Message request) {
        request.moveReply(-PREFIX_LENGTH);
    }

    /** Strips the prefix again after {@link #restore}. */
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
