package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
import dev.natsbroker.broker.jetstream.rules.SubjectLimitRules;
import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Creates and drives the parts for order by key, dead letters and the limits of an MQTT session, which a consumer without them does not have. Owned by the lane. */
final class ConsumerExtensions {
    private final ConsumerContext context;
    private final ConsumerAdvisories advisories;
    private final PendingCount pendingCount;
    private final Runnable schedule;
    private @Nullable QueueLimit queueLimit;
    private @Nullable KeyOrder order;
    private @Nullable DeadLetterWriter deadLetters;
    private String suspension = "";

    ConsumerExtensions(
            ConsumerContext context, ConsumerAdvisories advisories, PendingCount pendingCount, Runnable schedule) {
        this.context = context;
        this.advisories = advisories;
        this.pendingCount = pendingCount;
        this.schedule = schedule;
    }

    /** Called after a start, a reset, and an update of the consumer or its stream. */
    void configured() {
        configureQueueLimit();
        noteSuspension();
        if (context.state.isExtended() || isConfigured()) {
            activate();
        }
    }

    private void configureQueueLimit() {
        if (queueLimit == null && MqttAssets.isQueue(context.streamName, context.config())) {
            queueLimit = new QueueLimit(context, pendingCount);
        }
        if (queueLimit != null && queueLimit.configured()) {
            schedule.run();
        }
    }

    /** Called when the consumer has delivered what it can. */
    void limitQueue() {
        if (queueLimit != null) {
            queueLimit.enforce();
        }
    }

    /** A matching message was removed from the stream. */
    void removed(long sequence, long bytes) {
        if (queueLimit != null) {
            queueLimit.removed(sequence, bytes);
        }
    }

    void purged() {
        if (queueLimit != null) {
            queueLimit.remeasure();
        }
    }

    /** Moves the cursor for a reset, while the state still has the pending messages. */
    void rewind(long from, boolean isAckFloor) {
        if (order != null) {
            order.invalidate();
        }
        if (queueLimit == null) {
            context.cursor.moveTo(from);
        } else if (isAckFloor) {
            queueLimit.rewind(from);
        } else {
            context.cursor.moveTo(from);
            queueLimit.remeasure();
        }
    }

    ConsumerProgress.@Nullable Drops drops() {
        return queueLimit == null ? null : queueLimit.drops();
    }

    private boolean isConfigured() {
        return context.deadLetterSubject() != null
                || ParallelKeys.inForce(context.config()) > 0
                || !SubjectLimitRules.inForce(context.config()).isEmpty();
    }

    private void noteSuspension() {
        String before = suspension;
        suspension = DeadLetterRules.suspensionOf(context.stream.config(), context.config());
        if (before.isEmpty() && !suspension.isEmpty()) {
            context.warn("writes no dead letters: " + suspension);
        }
    }

    private KeyOrder activate() {
        context.state.extended();
        KeyOrder active = order == null ? new KeyOrder(context, advisories, schedule) : order;
        order = active;
        deadLetters = deadLetters == null ? new DeadLetterWriter(context, schedule) : deadLetters;
        active.configured();
        deadLetters.configured();
        schedule.run();
        return active;
    }

    /** The order of deferred messages; makes the state extended if it is not yet. */
    KeyOrder activeOrder() {
        return order == null ? activate() : order;
    }

    /**
     * Ends a message whose dead letter a client has stored, with a receipt for that; returns whether it was pending. If it was redriven, its
     * earlier dead letter stays, because the new one may have been taken for a duplicate.
     */
    boolean terminatedWithDeadLetter(long sequence) {
        PendingMessages pending = context.state.pending();
        int entry = pending.find(sequence);
        if (entry == PendingMessages.NONE
                || pending.isDeferred(entry)
                || pending.isDead(entry)
                || !expectDeadLetterOf(sequence)) {
            return false;
        }
        if (!pending.isPending(entry)) {
            context.misses.exhaustedAcknowledged();
        }
        context.state.ack(entry);
        return true;
    }

    /** A client that has stored the dead letter of an exhausted message can only delete that from a work queue. */
    void beforeDelete(long sequence) {
        int entry = context.state.pending().find(sequence);
        if (entry == PendingMessages.NONE) {
            return;
        }
        if (context.isCopyOfStored(sequence)) {
            endKept(entry, MissCause.DELETE);
            context.state.log(context.consumerStore);
        } else if (!context.state.pending().isPending(entry)
                && context.stream.config().retention() == RetentionPolicy.WORK_QUEUE
                && expectDeadLetterOf(sequence)) {
            context.misses.exhaustedAcknowledged();
            context.state.log(context.consumerStore);
        }
    }

    /** Ends a held or redriven message that the stream no longer has; returns whether there was one. */
    boolean deleteCopy(long sequence) {
        if (!context.isOpen || context.state.kept(sequence) == null) {
            return false;
        }
        endKept(context.state.pending().find(sequence), MissCause.DELETE);
        context.state.log(context.consumerStore);
        return true;
    }

    /** Ends the held and redriven messages that a purge covers, also those that the stream no longer has. */
    void beforePurge(byte[] filter, long belowSequence) {
        if (!context.isOpen
                || !context.state.isExtended()
                || context.state.extended().keptBytes() == 0) {
            return;
        }
        PendingMessages pending = context.state.pending();
        SubjectFilter purged = SubjectFilter.of(filter);
        for (int entry = pending.limit() - 1; entry >= 0; entry--) {
            if (entry < pending.limit() && pending.isUsed(entry) && pending.sequence(entry) < belowSequence) {
                KeptMessage kept = context.state.kept(pending.sequence(entry));
                if (kept != null && purged.matches(kept.bytes(), 0, kept.subjectLength())) {
                    endKept(entry, MissCause.PURGE);
                }
            }
        }
        context.state.log(context.consumerStore);
    }

    private void endKept(int entry, MissCause cause) {
        String why = cause == MissCause.PURGE ? "it was purged" : "it was deleted";
        PendingMessages pending = context.state.pending();
        KeptMessage kept = context.state.kept(pending.sequence(entry));
        if (kept != null && kept.deadLetter() != null && !pending.isDead(entry)) {
            context.warn(
                    "gives up redriven message " + pending.sequence(entry) + ": " + why + ". Its dead letter stays");
        }
        context.misses.addTracked(entry, cause);
        context.drop(entry, why);
        schedule.run();
    }

    private boolean expectDeadLetterOf(long sequence) {
        StoredMessage message = new StoredMessage();
        if (context.config().ackPolicy() != AckPolicy.EXPLICIT || !context.read(sequence, message)) {
            return false;
        }
        UUID digest = DeadLetter.digestByClient(message);
        activeOrder();
        context.state.extended().receipt(digest, false);
        return true;
    }

    @Nullable
    KeyOrder order() {
        return order;
    }

    /** Takes a failed message; returns false if the consumer writes no dead letters. */
    boolean deadLetter(int entry, TermReason reason) {
        return deadLetters != null && deadLetters.take(entry, reason);
    }

    /** See {@link DeadLetterWriter#returnToLetter}. */
    boolean returnToLetter(UUID digest) {
        return deadLetters != null && deadLetters.returnToLetter(digest);
    }

    /** Names the held messages in the log, because they are about to be forgotten. */
    void abandonHeld(String why) {
        if (deadLetters != null) {
            deadLetters.abandon(why);
        }
    }

    int heldCount() {
        return deadLetters == null ? 0 : deadLetters.heldCount();
    }

    /** A consumer that is configured without extensions shows none, like one of nats-server. */
    int exhaustedCount() {
        int count = context.state.pending().exhaustedCount();
        return count > 0 && isConfigured() ? count : 0;
    }

    String deadLetterError() {
        return deadLetters == null || !suspension.isEmpty() ? suspension : deadLetters.error();
    }

    /** Called at the end of a round, when its changes are logged. */
    void logged() {
        if (order != null && deadLetters != null) {
            order.logged();
            order.admitRedriven();
            deadLetters.logged();
            deadLetters.publish();
            context.reportKept();
        }
    }

    void stop() {
        if (queueLimit != null) {
            queueLimit.stop();
        }
        context.state.onSettled(null);
        context.reportKept();
        if (deadLetters != null) {
            deadLetters.stop();
        }
    }
}
