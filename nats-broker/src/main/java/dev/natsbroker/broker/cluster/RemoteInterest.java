package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.PeerInterest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who listens to what on another server, in one account, as it has said over one connection. Each entry is a subscription in the account here.
 * Owned by the connection's event loop; monitoring reads it as well.
 */
public final class RemoteInterest {
    private static final byte[] NO_SID = {};
    /** So many subscriptions are removed before the loop looks at its sockets. */
    private static final int REMOVED_AT_ONCE = 1_000;

    private final Interest interest;
    private final LinkSink link;
    private final LoopContext loop;
    private final InterestBudget budget;
    private final Map<InterestKey, Subscription> subscriptions = new ConcurrentHashMap<>();

    /** @param link takes the messages for those who listen there */
    public RemoteInterest(Interest interest, LinkSink link, PeerConnection connection) {
        this.interest = interest;
        this.link = link;
        this.loop = connection.loop();
        this.budget = connection.interestBudget();
    }

    /** So many listen there. */
    public void set(PeerInterest said) {
        InterestKey key = new InterestKey(said.subject(), said.queue(), said.origin());
        Subscription present = subscriptions.get(key);
        if (present == null) {
            if (!budget.reserve(key)) {
                return;
            }
            Subscription added = new Subscription(link, said.subject(), said.queue(), NO_SID, said.origin());
            added.weight(said.members());
            interest.add(added); // first: what monitoring shows is in force
            subscriptions.put(key, added);
        } else if (present.weight() != said.members()) {
            interest.weigh(present, said.members());
        }
    }

    /** Nobody listens there any more. */
    public void remove(PeerInterest said) {
        InterestKey key = new InterestKey(said.subject(), said.queue(), said.origin());
        Subscription gone = subscriptions.remove(key);
        if (gone != null) {
            budget.release(key);
            interest.remove(gone);
        }
    }

    /** Nobody listens there any more but members of queue groups. */
    public void clearPlain() {
        clear(key -> key.queue() == null);
    }

    /** Whether this is one of the subscriptions. */
    public boolean has(InterestKey key) {
        return subscriptions.containsKey(key);
    }

    /** The number of subscriptions. */
    public int size() {
        return subscriptions.size();
    }

    /** The subscriptions, for monitoring. Any thread. */
    public List<PeerSubscription> list(String account) {
        return subscriptions.values().stream()
                .map(each -> new PeerSubscription(account, text(each.subject()), queueOf(each)))
                .toList();
    }

    private static @Nullable String queueOf(Subscription subscription) {
        byte[] queue = subscription.queue();
        return queue == null ? null : text(queue);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Hands everything to {@code successor}: the account here is another one now, and the other server will not say it again. */
    public void moveTo(RemoteInterest successor) {
        List<Subscription> moving = List.copyOf(subscriptions.values());
        clear();
        moving.forEach(each ->
                successor.set(new PeerInterest(each.origin(), null, each.subject(), each.queue(), each.weight())));
    }

    /** The connection has ended: forgets everything, many subscriptions in steps. */
    public void clear() {
        clear(key -> true);
    }

    private void clear(Predicate<InterestKey> isGone) {
        List<Subscription> gone = new ArrayList<>();
        for (InterestKey key : subscriptions.keySet()) {
            if (isGone.test(key)) {
                budget.release(key);
                gone.add(subscriptions.remove(key));
            }
        }
        gone.forEach(Subscription::close); // publishers pass over them from now on
        removeFrom(gone, 0);
    }

    private void removeFrom(List<Subscription> gone, int from) {
        int to = Math.min(gone.size(), from + REMOVED_AT_ONCE);
        gone.subList(from, to).forEach(interest::remove);
        if (to < gone.size()) {
            loop.executeNext(() -> removeFrom(gone, to));
        }
    }
}
