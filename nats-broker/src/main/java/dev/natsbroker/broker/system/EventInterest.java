package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tracks whether events have subscribers, so that they cost nothing while they have none. Thread-safe. */
final class EventInterest implements InterestListener {
    private static final byte[] FIGURES = KnownServers.FIGURES.getBytes(StandardCharsets.UTF_8);

    private final Runnable onFirst;
    private final Runnable onFigures;
    /** The subscribed subjects and queue groups. Guarded by the account's interest, which makes one call at a time. */
    private final Set<InterestKey> listeners = new HashSet<>();

    private volatile boolean present;

    /** The sink through which this server subscribes to other servers' events; it does not count as interest. */
    private volatile @Nullable MessageSink ignored;

    /**
     * Both callbacks run while the interest changes, and must not block.
     *
     * @param onFirst is called for the first subscriber
     * @param onFigures is called for each new subscriber to the statistics of all servers, which includes every server
     */
    EventInterest(Runnable onFirst, Runnable onFigures) {
        this.onFirst = onFirst;
        this.onFigures = onFigures;
    }

    /** Subscriptions that {@code sink} makes from now on do not count. */
    void ignore(MessageSink sink) {
        ignored = sink;
    }

    boolean isPresent() {
        return present;
    }

    /** Whether events may reach a subscription. */
    boolean isForEvents(Subscription subscription) {
        if (subscription.sink() == ignored) {
            return false;
        }
        String subject = new String(subscription.subject(), StandardCharsets.UTF_8);
        if (subject.equals(SystemRequest.OLD_CLAIMS_UPDATE)) {
            return false; // a request subject among the event subjects, to which the servers themselves subscribe
        }
        return Subjects.collides(subject, "$SYS.SERVER.>") || Subjects.collides(subject, "$SYS.ACCOUNT.>");
    }

    @Override
    public void changed(InterestKey key, int before, int count) {
        if (count == 0) {
            listeners.remove(key);
        } else {
            listeners.add(key);
        }
        boolean isFirst = !present && !listeners.isEmpty();
        present = !listeners.isEmpty();
        if (isFirst) {
            onFirst.run();
        } else if (count > before && Arrays.equals(key.subject(), FIGURES)) {
            onFigures.run();
        }
    }
}
