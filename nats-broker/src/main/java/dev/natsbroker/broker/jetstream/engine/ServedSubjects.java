package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Subscription;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The subscriptions through which a replicated stream and its consumers receive requests. A request from another server is dropped silently if
 * its subscription has ended when it arrives, so the other servers are notified first. Owned by the lane.
 */
final class ServedSubjects {
    private final Interest interest;
    private final LaneIntake intake;
    private final Map<Subscription, LaneReceiver> announced = new LinkedHashMap<>();
    private final Map<Subscription, Subscription> standIns = new HashMap<>();

    ServedSubjects(Interest interest, LaneIntake intake) {
        this.interest = interest;
        this.intake = intake;
    }

    void add(Subscription subscription, LaneReceiver receiver) {
        announced.put(subscription, receiver);
    }

    void remove(Subscription subscription) {
        announced.remove(subscription);
        Subscription standIn = standIns.remove(subscription);
        if (standIn != null) {
            interest.remove(standIn);
        }
    }

    /** Withdraws the interest from other servers only. */
    void withdraw() {
        announced.forEach(this::withdraw);
        announced.clear();
    }

    private void withdraw(Subscription subscription, LaneReceiver receiver) {
        if (subscription.queue() == null) {
            interest.weigh(subscription, 0); // replacing it would miss a message, or receive one twice
        } else { // a queue member with weight 0 is never selected
            Subscription standIn = new Subscription(
                    intake.localSinkOf(receiver), subscription.subject(), subscription.queue(), subscription.sid());
            standIns.put(subscription, standIn);
            interest.add(standIn);
            interest.remove(subscription);
        }
    }
}
