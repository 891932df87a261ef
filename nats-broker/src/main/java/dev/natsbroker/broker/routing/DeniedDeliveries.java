package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;

/** Tells whether a consumer's message that one client was denied has reached another that it is meant for. */
final class DeniedDeliveries {
    private DeniedDeliveries() {}

    static boolean hasPermittedAddressee(Message message, MatchCache matchCache, MessageSource source) {
        Matches<Subscription> matches = matchCache
                .find(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                .matches();
        for (int i = 0; i < matches.plainCount(); i++) {
            if (takes(matches.plain(i), message, source)) {
                return true;
            }
        }
        for (int group = 0; group < matches.groupCount(); group++) {
            for (int i = 0; source.isFor(matches.queue(group)) && i < matches.groupSize(group); i++) {
                if (takes(matches.member(group, i), message, source)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean takes(Subscription subscription, Message message, MessageSource source) {
        if (!subscription.isAddressee()
                || subscription.sink() == source.skipped()
                || subscription.sink().isObserver()) {
            return false;
        }
        return !subscription.sink().denies(message, subscription)
                && (!(subscription.sink() instanceof LinkSink link)
                        || link.takesFrom(source, subscription.queue() != null));
    }
}
