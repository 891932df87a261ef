package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/** Knows whether anybody listens to events, so that they cost nothing while nobody does. Thread-safe. */
final class EventInterest implements InterestListener {
    private final Runnable onFirst;
    /** Subjects and queue groups that are listened to. Guarded by the account's interest, which calls one at a time. */
    private final Set<InterestKey> listeners = new HashSet<>();

    private volatile boolean present;

    /** @param onFirst is called when somebody begins to listen; must not wait */
    EventInterest(Runnable onFirst) {
        this.onFirst = onFirst;
    }

    boolean isPresent() {
        return present;
    }

    /** Whether events may reach a subscription. */
    static boolean isForEvents(Subscription subscription) {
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
        }
    }
}
