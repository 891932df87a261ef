package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.subject.Matches;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a server for a message that was sent here for a queue group, and has found no member on its usual way. That may be the server that it
 * came from. Owned by the thread of {@code batch}.
 */
record RetryChoice(DeliveryBatch batch, RandomGenerator random) {
    /** One of the nearest links with members of the group, weighted by their number; null if there is none. */
    @Nullable
    LinkSink linkFor(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        byte[] queue = matches.queue(group);
        if (source.queues() == null || QueueNames.isImportGroup(queue) || SuccessorMarks.isGroup(queue)) {
            return null; // these groups only signal something to the server that is named
        }
        LinkSink chosen = null;
        int nearest = Integer.MAX_VALUE;
        long weight = 0;
        for (int i = 0, n = matches.groupSize(group); i < n; i++) {
            Subscription member = matches.member(group, i);
            if (member.sink() instanceof LinkSink link
                    && distance(link, source) <= nearest
                    && isInReach(member, link, source)
                    && link.denialOf(message) == null
                    && !link.denies(message, member)
                    && link.servesQueue(message, queue, batch)) {
                weight = member.weight() + (distance(link, source) == nearest ? weight : 0);
                nearest = distance(link, source);
                chosen = random.nextLong(weight) < member.weight() ? link : chosen;
            }
        }
        return chosen;
    }

    /** Only its own connection leads back to a leaf node: another site of a fleet has the same cluster name. */
    private static boolean isInReach(Subscription member, LinkSink link, MessageSource source) {
        return !member.isClosed()
                && member.weight() > 0
                && (!Origins.keepApart(member, source) || link == source.skipped())
                && link.queueRetry().allowsHop(source)
                && link.takesRetryFrom(source);
    }

    private static int distance(LinkSink link, MessageSource source) {
        if (link == source.skipped() && source.isForGroupsOnly()) {
            return Integer.MAX_VALUE; // it has just found no member, and its announcement may be late
        }
        return switch (link.kind()) {
            case ROUTE, CLIENT, SYSTEM -> 0;
            case GATEWAY -> 1 + link.rank();
            case LEAF -> Integer.MAX_VALUE - 1;
        };
    }
}
