package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.message.Message;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a user from having the server publish for it. The server sends its response to whatever reply subject a request names, and that can be
 * an API or a stream: the response to a read would then delete or write.
 */
final class ReplyGuard {
    private static final byte[] INBOX = ReservedSubjects.ascii("_INBOX.");

    /** Requests to these are answered by the server. */
    private static final List<byte[]> APIS = asciiOf("$JS.", "$BROKER.", "$SYS.");

    private static final List<byte[]> STORES = asciiOf("$KV.", "$O.", "$MQTT.");

    private ReplyGuard() {}

    /**
     * Whether the user may name the message's reply subject. One of an API or a store needs the permission to publish there. For a request to an
     * API, any other that is not an inbox needs the permission to publish or to subscribe there, because a stream may capture it.
     */
    static boolean allows(Permissions permissions, Message message) {
        byte[] bytes = message.buffer();
        int offset = message.replyOffset();
        int length = message.replyLength();
        if (ReservedSubjects.startsWith(bytes, offset, length, INBOX)) {
            return true;
        }
        if (startsWithAny(bytes, offset, length, APIS) || startsWithAny(bytes, offset, length, STORES)) {
            return permissions.mayPublish(bytes, offset, length);
        }
        return !startsWithAny(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), APIS)
                || permissions.maySubscribeTo(bytes, offset, length)
                || permissions.mayPublish(bytes, offset, length);
    }

    private static boolean startsWithAny(byte[] bytes, int offset, int length, List<byte[]> prefixes) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (ReservedSubjects.startsWith(bytes, offset, length, prefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static List<byte[]> asciiOf(String... prefixes) {
        return Stream.of(prefixes).map(ReservedSubjects::ascii).toList();
    }
}
