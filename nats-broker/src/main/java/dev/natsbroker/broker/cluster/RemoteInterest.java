package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.RetiredSubscriptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.PeerInterest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscription interest of another server in one account, as announced over one connection. Each entry is a subscription in the local
 * account. Owned by the connection's event loop; also read by monitoring.
 */
public final class RemoteInterest {
    private static final byte[] NO_SID = {};
    /** The number of subscriptions that are removed before yielding to the event loop. */
    private static final int REMOVED_AT_ONCE = 1_000;

    private final String account;
    private final Interest interest;
    private final LinkSink link;
    private final LoopContext loop;
    private final InterestBudget budget;
    private final Map<InterestKey, Subscription> subscriptions = new ConcurrentHashMap<>();

    /**
     * Creates an empty set of remote subscriptions.
     *
     * @param link forwards the messages for the remote subscribers
     */
    public RemoteInterest(Account account, LinkSink link, PeerConnection connection) {
        this.account = account.name();
        this.interest = account.interest();
        this.link = link;
        this.loop = connection.loop();
        this.budget = connection.interestBudget();
    }

    static InterestKey keyOf(PeerInterest said) {
        return new InterestKey(said.subject(), said.queue(), said.origin());
    }

    /** Adds or updates a remote subscription. */
    public void set(PeerInterest said) {
        Subscription present = subscriptions.get(keyOf(said));
        if (present == null) {
            Subscription added = new Subscription(link, said.subject(), said.queue(), NO_SID, said.origin());
            added.weight(said.members());
            interest.add(added); // added first, so that monitoring only shows subscriptions that are in effect
            if (budget.reserve(added, interest)) {
                // with the arrays of the index, so that those of the line are not kept as well
                subscriptions.put(new InterestKey(added.subject(), added.queue(), added.origin()), added);
            } else {
                interest.remove(added);
            }
        } else if (present.weight() != said.members()) {
            interest.weigh(present, said.members());
        }
    }

    /** Removes a remote subscription. */
    public void remove(PeerInterest said) {
        InterestKey key = keyOf(said);
        Subscription gone = subscriptions.remove(key);
        if (gone != null) {
            budget.release(gone);
            interest.remove(gone);
        }
    }

    /** Removes all remote subscriptions except those of queue groups. */
    public void clearPlain() {
        clear(key -> key.queue() == null);
    }

    /** Whether a subscription with this key exists. */
    public boolean has(InterestKey key) {
        return subscriptions.containsKey(key);
    }

    /** The number of subscriptions. */
    public int size() {
        return subscriptions.size();
    }

    /** The subscriptions, for monitoring. Any thread. */
    Stream<PeerSubscription> list() {
        return subscriptions.values().stream()
                .map(each -> new PeerSubscription(account, text(each.subject()), queueOf(each)));
    }

    private static @Nullable String queueOf(Subscription subscription) {
        byte[] queue = subscription.queue();
        return queue == null ? null : text(queue);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Moves all subscriptions to {@code successor}: the local account was replaced, and the remote server will not announce them again. */
    public void moveTo(RemoteInterest successor) {
        take().forEach(successor::set);
    }

    /** Moves all subscriptions to {@code unknown}, because the local account was removed. */
    public void moveTo(UnknownAccounts unknown) {
        take().forEach(interest -> unknown.set(account, interest));
    }

    private List<PeerInterest> take() {
        byte[] name = account.getBytes(StandardCharsets.UTF_8);
        List<PeerInterest> taken = subscriptions.values().stream()
                .map(each -> new PeerInterest(each.origin(), name, each.subject(), each.queue(), each.weight()))
                .toList();
        clear();
        return taken;
    }

    /** Removes all subscriptions after the connection has closed, in batches if there are many. */
    public void clear() {
        clear(key -> true);
    }

    /** Removes the subscriptions that {@code isGone} selects. */
    public void clear(Predicate<InterestKey> isGone) {
        RetiredSubscriptions.Removal removal = budget.retired().begin(interest);
        for (InterestKey key : subscriptions.keySet()) {
            if (isGone.test(key)) {
                Subscription gone = subscriptions.remove(key);
                budget.release(gone);
                removal.add(gone);
            }
        }
        removeInSteps(removal);
    }

    private void removeInSteps(RetiredSubscriptions.Removal removal) {
        if (removal.step(REMOVED_AT_ONCE)) {
            loop.executeNext(() -> removeInSteps(removal));
        }
    }
}
