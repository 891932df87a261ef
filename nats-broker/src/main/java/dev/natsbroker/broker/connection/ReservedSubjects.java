package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.RoutedSubjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The subjects that only servers may use, whatever a client's permissions are. */
final class ReservedSubjects {

    private static final byte[] GATEWAY_REPLY = ascii("_GR_.");
    private static final byte[] SERVICE_REPLY = ascii("_R_.");
    private static final byte[] JETSTREAM_ACK = ascii("$JS.ACK.");
    private static final byte[] RAFT_GROUP = ascii("$NRG.");

    /** Servers trust messages on these subjects that arrive over a route, so not even a system account client may publish to them. */
    private static final byte[] REPLICATION = ascii("$NRG.JVM.");

    private ReservedSubjects() {}

    static boolean isReserved(byte[] subject, int offset, int length, Account account) {
        return length > 0
                && (subject[offset] == '_' || subject[offset] == '$')
                && (startsWith(subject, offset, length, GATEWAY_REPLY)
                        || startsWith(subject, offset, length, REPLICATION)
                        || RoutedSubjects.contain(subject, offset, length)
                        || (startsWith(subject, offset, length, RAFT_GROUP) && !account.isSystem()));
    }

    static boolean isReservedReply(byte[] bytes, int offset, int length) {
        byte first = bytes[offset];
        if (first != '_' && first != '$') {
            return false;
        }
        return startsWith(bytes, offset, length, SERVICE_REPLY)
                || (length > JETSTREAM_ACK.length && startsWith(bytes, offset, length, JETSTREAM_ACK))
                || startsWith(bytes, offset, length, REPLICATION)
                || (length > GATEWAY_REPLY.length && startsWith(bytes, offset, length, GATEWAY_REPLY));
    }

    static boolean isOfReplicas(Message message) {
        return startsWith(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), REPLICATION);
    }

    static boolean startsWith(byte[] bytes, int offset, int length, byte[] prefix) {
        return length >= prefix.length
                && Arrays.equals(bytes, offset, offset + prefix.length, prefix, 0, prefix.length);
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
