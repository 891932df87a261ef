package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Whether the client that has asked a service of another account still listens for responses. Owned by the thread of the routes. */
final class RequesterInterest implements BooleanSupplier {
    private final byte[] inbox;
    private final MatchCache matchCache;

    /** @param matchCache those of the requester's account */
    RequesterInterest(byte[] inbox, MatchCache matchCache) {
        this.inbox = inbox;
        this.matchCache = matchCache;
    }

    /** The requester whom responses to {@code reply} reach; null if it is not the subject of an open request. */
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
