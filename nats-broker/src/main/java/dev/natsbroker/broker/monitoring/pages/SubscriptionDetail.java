package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.connection.ClientSnapshot.SubscriptionSnapshot;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.Subscription;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A subscription as {@code subs=detail} shows it.
 *
 * @param account omitted where the connection implies it
 * @param msgs delivered since SUB; counted for clients only
 * @param max the number of messages after which it unsubscribes
 * @param cid left out for the server's own
 */
record SubscriptionDetail(
        @OmitEmpty @Nullable String account,
        @OmitEmpty @Nullable String accountTag,
        String subject,
        @OmitEmpty @Nullable String qgroup,
        String sid,
        @OmitEmpty @Nullable Long msgs,
        @OmitEmpty long max,
        @OmitEmpty long cid) {

    static SubscriptionDetail ofClient(SubscriptionSnapshot subscription) {
        return new SubscriptionDetail(
                null,
                null,
                subscription.subject(),
                subscription.queue(),
                subscription.sid(),
                subscription.delivered(),
                subscription.max(),
                subscription.cid());
    }

    static SubscriptionDetail ofServer(Subscription subscription) {
        byte[] queue = subscription.queue();
        return new SubscriptionDetail(
                null,
                null,
                text(subscription.subject()),
                queue == null ? null : text(queue),
                text(subscription.sid()),
                null,
                0,
                0);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * A subscription of another server.
     *
     * @param sidPrefix the prefix before subject and queue group in its id
     */
    static SubscriptionDetail ofPeer(PeerSubscription subscription, String sidPrefix, long cid) {
        String queue = subscription.queue();
        String sid = sidPrefix + subscription.subject() + (queue == null ? "" : " " + queue);
        return new SubscriptionDetail(null, null, subscription.subject(), queue, sid, null, 0, cid);
    }

    /** A copy with its account and that account's human-readable name. */
    SubscriptionDetail in(String name, String tag) {
        return new SubscriptionDetail(name, tag, subject, qgroup, sid, msgs, max, cid);
    }
}
