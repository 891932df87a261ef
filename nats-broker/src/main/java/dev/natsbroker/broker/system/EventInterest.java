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

/** Knows whether anybody listens to events, so that they cost nothing while nobody does. Thread-safe. */
final class EventInterest implements InterestListener {
    private static final byte[] FIGURES = KnownServers.FIGURES.getBytes(StandardCharsets.UTF_8);

    private final Runnable onFirst;
    private final Runnable onFigures;
    /** Subjects and queue groups that are listened to. Guarded by the account's interest, which calls one at a time. */
    private final Set<InterestKey> listeners = new HashSet<>();

    private volatile boolean present;

    /** By which this server listens to the others: no reason for events. */
    private volatile @Nullable MessageSink ignored;

    /**
     * Both are called while the interest changes, and must not wait.
     *
     * @param onFirst is called when somebody begins to listen
     * @param onFigures is called when one more listens to the figures of all servers, as each server does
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
            return false; // a request among the subjects of events, to which servers listen themselves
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
