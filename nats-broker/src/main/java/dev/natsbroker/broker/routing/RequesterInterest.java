package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a client that sent a request to another account's service is still subscribed to the responses. Owned by the thread of the
 * match cache.
 */
final class RequesterInterest implements BooleanSupplier {
    final byte[] inbox;
    final MatchCache matchCache;

    /** @param matchCache the cache of the requester's account */
    RequesterInterest(byte[] inbox, MatchCache matchCache) {
        this.inbox = inbox;
        this.matchCache = matchCache;
    }

    /** The requester that receives responses to {@code reply}; null if it is not the reply subject of an open request. */
    static @Nullable RequesterInterest behind(byte[] reply, MatchCache matchCache, Router router) {
        if (reply.length != ServiceResponses.SUBJECT_LENGTH && reply.length != MeasuredReplies.LENGTH) {
            return null;
        }
        Matches<Subscription> matches = matchCache.find(reply, 0, reply.length).matches();
        for (int i = 0; i < matches.plainCount(); i++) {
            if (matches.plain(i).sink() instanceof ServiceResponses responses) {
                return responses.requesterOf(reply, router);
            }
        }
        return null;
    }

    @Override
    public boolean getAsBoolean() {
        return Router.hasInterest(inbox, 0, inbox.length, matchCache);
    }
}
