package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.MessageTimes;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.StagedMessage;
import dev.natsbroker.broker.subject.SubjectTransform;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages into a stream: check → append → effects → acknowledgement. Owned by the lane; nothing is allocated for a message without
 * headers.
 */
final class Ingest implements Intake {
    private final StreamContext context;
    private final WritableStore store;
    private final PublishChecks checks;
    private final StreamListeners listeners;
    private final MessageTimes times;
    private final StreamCommit commit;
    private final MessageEffects effects;
    private @Nullable SubjectTransform transform;
    private ApiError rejection = JetStreamError.INSUFFICIENT_RESOURCES.toError();

    Ingest(
            StreamContext context,
            PublishChecks checks,
            StreamListeners listeners,
            MessageTimes times,
            MessageEffects effects,
            StreamCommit commit) {
        this.context = context;
        this.store = context.store();
        this.checks = checks;
        this.listeners = listeners;
        this.times = times;
        this.effects = effects;
        this.commit = commit;
        configure();
    }

    /** Parses the subject transforms of the configuration. */
    void configure() {
        var rule = context.config().subjectTransform();
        transform = rule == null
                ? null
                : SubjectTransform.parse(rule.source().isEmpty() ? ">" : rule.source(), rule.destination());
        effects.configure();
    }

    @Override
    public void transform(IncomingMessage message) {
        SubjectTransform rule = transform;
        if (rule == null) {
            return;
        }
        NewMessage target = message.message();
        if (!rule.matches(target.subject, target.subjectOffset, target.subjectLength)) {
            return;
        }
        int removed = rule.removedBytes();
        if (removed >= 0) {
            target.subject(target.subject, target.subjectOffset + removed, target.subjectLength - removed);
        } else {
            byte[] mapped = rule.apply(
                    target.subject,
                    target.subjectOffset,
                    target.subjectLength,
                    context.services().random());
            target.subject(mapped, 0, mapped.length);
        }
    }

    @Override
    public long publish(IncomingMessage message) {
        PublishChecks.Verdict verdict = checks.check(message);
        if (verdict == PublishChecks.Verdict.DUPLICATE) {
            commit.duplicate(message.duplicateOf(), message.reply(), message.replyOffset(), message.replyLength());
            return 0;
        }
        if (verdict == PublishChecks.Verdict.REJECT) {
            reject(checks.error(), message);
            return 0;
        }
        long sequence = store(message, verdict == PublishChecks.Verdict.STORE);
        if (sequence > 0) {
            acknowledge(sequence, message);
        }
        return sequence;
    }

    private void reject(ApiError reason, IncomingMessage message) {
        rejection = reason;
        commit.refused(reason, message);
    }

    @Override
    public ApiError rejection() {
        return rejection;
    }

    @Override
    public long store(IncomingMessage message) {
        return store(message, isRetained(message));
    }

    /** As {@link #store(IncomingMessage)}, for a message of which the checks have found whether it is retained. */
    long store(IncomingMessage message, boolean isRetained) {
        boolean isGrouped = beginRollup(message);
        long sequence;
        try {
            sequence = append(message, isRetained);
            if (sequence > 0) {
                applyEffects(sequence, message, isRetained);
            }
        } finally {
            endRollup(isGrouped);
        }
        if (isGrouped && sequence > 0) {
            commit.requireCompleteGroup();
        }
        return sequence;
    }

    /** No recovery repeats a roll-up, so a crash must leave both the message and its purge, or neither. */
    private boolean beginRollup(IncomingMessage message) {
        boolean isGrouped = message.rollup() != IncomingMessage.Rollup.NONE && !store.isFull();
        if (isGrouped) {
            store.beginGroup();
        }
        return isGrouped;
    }

    private void endRollup(boolean isGrouped) {
        if (isGrouped) {
            store.endGroup();
        }
    }

    /** With interest retention, a message that matches no consumer takes a sequence and is not stored. */
    private boolean isRetained(IncomingMessage message) {
        NewMessage target = message.message();
        return context.config().retention() != RetentionPolicy.INTEREST
                || listeners.isInterestedIn(target.subject, target.subjectOffset, target.subjectLength);
    }

    @Override
    public long append(IncomingMessage message) {
        return append(message, isRetained(message));
    }

    private long append(IncomingMessage message, boolean isRetained) {
        NewMessage target = message.message();
        target.sequence = store.lastSequence() + 1;
        target.timeNanos = times.stamp(target.sequence);
        try {
            if (isRetained) {
                effects.beforeAppend(message);
                appendAndNotify(target);
            } else {
                store.skipTo(target.sequence, target.timeNanos);
            }
        } catch (StoreFullException e) {
            reject(commit.noSpace(), message);
            return 0;
        }
        return target.sequence;
    }

    @Override
    public void applyEffects(List<StagedMessage> batch, Function<StagedMessage, IncomingMessage> view) {
        for (StagedMessage staged : batch) {
            IncomingMessage message = view.apply(staged);
            if (isRetained(message)) {
                effects.storedInBatch(message.message().sequence, message);
            } else {
                effects.skipped(message.message().sequence, message);
            }
        }
        effects.storedBatch(batch.size());
    }

    private void applyEffects(long sequence, IncomingMessage message, boolean isRetained) {
        if (isRetained) {
            effects.stored(sequence, message);
        } else {
            effects.skipped(sequence, message);
        }
    }

    private void acknowledge(long sequence, IncomingMessage message) {
        String total = message.counterTotal();
        if (total == null && !effects.isRollingUp()) {
            commit.stored(sequence, message.reply(), message.replyOffset(), message.replyLength());
        } else {
            acknowledge(sequence, total == null ? "" : StreamCommit.counterFields(total), message);
        }
    }

    /** Acknowledges a message whose stamp was honoured; {@code furtherFields} may be empty. */
    void acknowledgeOrdered(long sequence, String furtherFields, IncomingMessage message) {
        String total = message.counterTotal();
        if (total == null && furtherFields.isEmpty() && !effects.isRollingUp()) {
            commit.storedInOrder(sequence, message.reply(), message.replyOffset(), message.replyLength());
        } else {
            String counted = total == null ? "" : StreamCommit.counterFields(total);
            acknowledge(sequence, counted + StreamCommit.ORDERED_FIELD + furtherFields, message);
        }
    }

    @Override
    public void acknowledge(long sequence, String furtherFields, IncomingMessage message) {
        int start = message.replyOffset();
        int length = message.replyLength();
        if (!effects.isRollingUp()) {
            commit.stored(sequence, furtherFields, message.reply(), start, length);
            return;
        }
        // The publisher must no longer see the rolled-up messages. Acknowledgements of later messages overtake this
        // one.
        byte[] reply = Arrays.copyOfRange(message.reply(), start, start + length);
        commit.stored(sequence, reply, 0, 0);
        effects.afterRollUp((purged, failure) -> {
            if (failure == null) {
                commit.answered(sequence, furtherFields, reply, 0, length);
            } else if (!context.isClosed()) {
                commit.refused(commit.failure(), reply, 0, length);
            }
        });
    }

    private void appendAndNotify(NewMessage target) {
        store.append(target);
        listeners.stored(target.sequence, target.subject, target.subjectOffset, target.subjectLength);
    }

    /** Replaces the last message of a subject by a delete marker, regardless of limits. A crash leaves both changes or neither. */
    void replaceByMarker(long expired, MissCause cause, IncomingMessage marker) {
        long sequence = 0;
        store.beginGroup();
        try {
            if (listeners.removeMessage(context, expired, false, cause)) {
                sequence = append(marker);
            }
            if (sequence > 0) {
                marker.lastOfSubject(expired); // subscribers of the republished subject detect gaps by it
                applyEffects(sequence, marker, isRetained(marker));
            }
        } finally {
            store.endGroup();
        }
        if (sequence > 0) {
            commit.requireCompleteGroup();
            acknowledge(sequence, marker);
        }
    }

    @Override
    public void mirror(long sequence, long timeNanos, IncomingMessage message) {
        if (sequence <= store.lastSequence()) {
            return;
        }
        if (sequence > store.lastSequence() + 1) {
            store.skipTo(sequence - 1, timeNanos);
        }
        NewMessage target = message.message();
        target.sequence = sequence;
        target.timeNanos = timeNanos;
        times.copied(sequence, timeNanos);
        effects.beforeAppend(message);
        boolean isGrouped = beginRollup(message);
        try {
            appendAndNotify(target);
            effects.mirrored(sequence, message);
        } finally {
            endRollup(isGrouped);
        }
        if (isGrouped) {
            commit.requireCompleteGroup();
        }
        commit.advanced(sequence);
    }
}
