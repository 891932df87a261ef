package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a subscription takes, without the nodes of the index, which that counts itself. Pure functions. */
public final class SubscriptionSize {
    /** With the entries by which its connection finds it, and by which it is announced to other servers. */
    private static final int ENTRY_BYTES = 250;

    private static final int ARRAY_BYTES = 20;

    /** A node of the index, with the table of its children or the list of its subscriptions. */
    private static final int TOKEN_BYTES = 180;

    private SubscriptionSize() {}

    /** That of a client exceeds that of its copy on another server, so the client is refused before that server closes the route. */
    public static int of(Subscription subscription) {
        return of(subscription.subject(), subscription.queue(), subscription.origin()) + subscription.sid().length;
    }

    /** That of one without an id. */
    public static int of(byte[] subject, byte @Nullable [] queue, byte @Nullable [] origin) {
        return ENTRY_BYTES + subject.length + bytesOf(queue) + bytesOf(origin);
    }

    /** The most that subscriptions to these subjects take, with their nodes: as if they shared those only with each other. */
    public static long ofAll(List<String> subjects) {
        long bytes = 0;
        byte[] previous = {};
        for (String text : subjects.stream().sorted().toList()) {
            byte[] subject = text.getBytes(StandardCharsets.UTF_8);
            bytes += of(subject, null, null);
            if (!Subjects.isLiteral(subject, 0, subject.length)) {
                bytes += nodeBytesFrom(Math.max(0, Arrays.mismatch(previous, subject)), subject);
                previous = subject;
            }
        }
        return bytes;
    }

    private static long nodeBytesFrom(int start, byte[] subject) {
        long bytes = TOKEN_BYTES;
        for (int i = start; i < subject.length; i++) {
            bytes += subject[i] == '.' ? TOKEN_BYTES : 1;
        }
        return bytes;
    }

    private static int bytesOf(byte @Nullable [] name) {
        return name == null ? 0 : ARRAY_BYTES + name.length;
    }
}
