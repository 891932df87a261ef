package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Distinguishes a subscription to a literal subject from wildcard subscriptions that merely match it. */
final class LiteralInterest {

    private LiteralInterest() {}

    /** Whether one of {@code matches} subscribes to exactly {@code subject}, in {@code queue} or, if that is null, outside any queue group. */
    static boolean exists(Matches<Subscription> matches, byte[] subject, byte @Nullable [] queue) {
        if (queue == null) {
            for (int i = 0; i < matches.plainCount(); i++) {
                if (counts(matches.plain(i), subject)) {
                    return true;
                }
            }
            return false;
        }
        for (int group = 0; group < matches.groupCount(); group++) {
            if (Arrays.equals(matches.queue(group), queue)) {
                for (int i = 0; i < matches.groupSize(group); i++) {
                    if (counts(matches.member(group, i), subject)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** As with nats-server, any interest of another cluster counts. */
    private static boolean counts(Subscription subscription, byte[] subject) {
        MessageSink sink = subscription.sink();
        return sink instanceof LinkSink link && link.kind() == ConnectionKind.GATEWAY
                || !sink.isObserver() && Arrays.equals(subscription.subject(), subject);
    }
}
