package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain MessageSink#room room} that the subscribers of a subject have for the reader of a stream. Every plain subscriber needs room,
 * and one member of each queue group. Called on the thread of the router.
 */
final class ClientRoom {
    private ClientRoom() {}

    /** Without room, {@code onRoom} runs when one of the clients that are behind has caught up. */
    static long on(byte[] subject, MatchCache matchCache, Router router, Runnable onRoom) {
        long room = find(subject, matchCache, router, null, 0);
        return room > 0 ? room : find(subject, matchCache, router, onRoom, 0);
    }

    private static long find(
            byte[] subject, MatchCache matchCache, Router router, @Nullable Runnable onRoom, int hops) {
        Matches<Subscription> matches =
                matchCache.find(subject, 0, subject.length).matches();
        long room = Long.MAX_VALUE;
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            Subscription each = matches.plain(i);
            RequesterInterest requester =
                    each.sink() instanceof ServiceResponses responses && hops < AccountHops.DEPTH_MAX
                            ? responses.requesterOf(subject, router)
                            : null;
            room = Math.min(
                    room,
                    requester == null
                            ? each.sink().room(each, router.batch(), onRoom)
                            : find(requester.inbox, requester.matchCache, router, onRoom, hops + 1));
        }
        for (int g = 0, n = matches.groupCount(); g < n; g++) {
            room = Math.min(room, ofGroup(matches, g, router.batch(), onRoom));
        }
        return room;
    }

    private static long ofGroup(
            Matches<Subscription> matches, int group, DeliveryBatch batch, @Nullable Runnable onRoom) {
        long room = 0;
        for (int i = 0, n = matches.groupSize(group); i < n && room <= 0; i++) {
            Subscription member = matches.member(group, i);
            room = member.sink().room(member, batch, onRoom);
        }
        return room;
    }
}
