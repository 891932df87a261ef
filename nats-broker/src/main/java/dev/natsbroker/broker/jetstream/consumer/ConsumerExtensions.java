package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.rules.SubjectLimitRules;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates and drives the parts for order by key and dead letters, which a consumer without them does not have. Owned by the lane. */
final class ConsumerExtensions {
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ConsumerContext context;
    private final ConsumerAdvisories advisories;
    private final Runnable schedule;
    private @Nullable KeyOrder order;
    private @Nullable DeadLetterWriter deadLetters;
    private Timers.@Nullable Timer recheck;

    ConsumerExtensions(ConsumerContext context, ConsumerAdvisories advisories, Runnable schedule) {
        this.context = context;
        this.advisories = advisories;
        this.schedule = schedule;
    }

    /** Called after a start, a reset, and an update of the consumer or its stream. */
    void configured() {
        boolean wasWaiting = awaitsUpgrade();
        context.timers.cancel(recheck);
        recheck = null;
        boolean isWanted = context.deadLetterSubject() != null
                || !SubjectLimitRules.inForce(context.config()).isEmpty();
        if (context.state.isExtended() || isWanted && context.consumerStore.allowsExtendedState()) {
            activate();
        } else if (isWanted) {
            recheck = context.timers.after(RECHECK_NANOS, this::configured);
            if (!wasWaiting) {
                context.warn("delivers nothing until all its replicas are known to be newer than release 0.2.0");
            }
        } else if (wasWaiting) {
            schedule.run();
        }
    }

    private void activate() {
        context.state.extended();
        order = order == null ? new KeyOrder(context, advisories, schedule) : order;
        deadLetters = deadLetters == null ? new DeadLetterWriter(context, schedule) : deadLetters;
        order.rebuild();
        deadLetters.configured();
        schedule.run();
    }

    /** Whether nothing may be delivered, because a replica might misread the state that follows from it. */
    boolean awaitsUpgrade() {
        return recheck != null;
    }

    @Nullable
    KeyOrder order() {
        return order;
    }

    /** Takes a failed message; returns false if the consumer writes no dead letters. */
    boolean deadLetter(int entry, TermReason reason) {
        return deadLetters != null && deadLetters.take(entry, reason);
    }

    int heldCount() {
        return deadLetters == null ? 0 : deadLetters.heldCount();
    }

    String deadLetterError() {
        return deadLetters == null ? "" : deadLetters.error();
    }

    /** Called at the end of a round, when its changes are logged. */
    void logged() {
        if (order != null && deadLetters != null) {
            order.logged();
            deadLetters.logged();
            deadLetters.publish();
        }
    }

    void stop() {
        context.timers.cancel(recheck);
        context.state.onSettled(null);
        if (deadLetters != null) {
            deadLetters.stop();
        }
    }
}
