package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Producer;
import dev.natsbroker.broker.jetstream.store.ProducerKey;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.Stamp;
import dev.natsbroker.broker.subject.Subjects;

/**
 * Stores each number of a producer at most once, and in order. The rules are in docs/internals/producers.md. Owned by the lane; nothing is allocated for
 * a message that is stored in its turn.
 */
final class StampedIngest {
    private static final ApiError GAP =
            new ApiError(409, 11001, "an earlier message of this producer is missing: send that one first");
    private static final ApiError PASSED =
            new ApiError(409, 11002, "the message was not stored, and its number is used up");
    private static final ApiError FORGOTTEN =
            new ApiError(409, 11003, "the stream no longer knows whether it has stored this message");

    private static final byte[] NO_ID = {};

    private final StreamContext context;
    private final WritableStore store;
    private final ProducerTable table;
    private final ProducerKeys keys;
    private final Ingest ingest;
    private final PublishChecks checks;
    private final MessageIds ids;
    private final StreamCommit commit;
    private final Stamp stamp = new Stamp();

    StampedIngest(
            StreamContext context,
            ProducerKeys keys,
            Ingest ingest,
            PublishChecks checks,
            MessageIds ids,
            StreamCommit commit) {
        this.context = context;
        this.store = context.store();
        this.table = context.store().producers();
        this.keys = keys;
        this.ingest = ingest;
        this.checks = checks;
        this.ids = ids;
        this.commit = commit;
    }

    /** Handles a message and responds to its producer; returns false, and does nothing, unless the stream honours its stamp. */
    boolean publish(IncomingMessage message) {
        ProducerKey key = stamp.read(message.reply(), message.replyOffset(), message.replyLength())
                ? keys.keyOf(stamp, message)
                : null;
        if (key == null) {
            return false;
        }
        Producer producer = table.find(key);
        boolean waitsForNoOther = stamp.floor() == stamp.number();
        if (producer == null) {
            return publishUnknown(key, waitsForNoOther, message);
        }
        if (stamp.isOpen() && isForwarded(producer, message)) {
            return false;
        }
        long last = table.lastOf(producer);
        if (stamp.number() <= last) {
            answerAgain(producer, key, message);
        } else if (stamp.number() == last + 1 || waitsForNoOther) {
            take(producer, key, message);
        } else {
            commit.refused(GAP, message);
        }
        return true;
    }

    /** A first message keeps its stamp when a subscriber forwards it. Without its id, or on another subject, it is no repeat. */
    private boolean isForwarded(Producer producer, IncomingMessage message) {
        boolean hasLostId = stamp.hasFallbackId() && !message.headers().has(PublishHeader.MSG_ID);
        long sequence = table.sequenceOf(producer, stamp.number());
        StoredMessage stored = new StoredMessage();
        if (sequence == 0
                || context.config().subjectTransform() != null
                || !store.readSubject(sequence, stored)
                || DelayedSubjects.contain(stored)) {
            return hasLostId && !stamp.isRepeat();
        }
        NewMessage now = message.message();
        return stored.subjectLength() != now.subjectLength
                || !Subjects.equal(
                        stored.buffer(), stored.subjectOffset(), now.subject, now.subjectOffset, now.subjectLength);
    }

    private boolean publishUnknown(ProducerKey key, boolean waitsForNoOther, IncomingMessage message) {
        if (!stamp.isOpen() && (stamp.isRepeat() || !waitsForNoOther)) {
            commit.refused(stamp.isRepeat() ? FORGOTTEN : GAP, message);
            return true;
        }
        if (!keys.admitsProducers()) {
            return false;
        }
        take(ProducerTable.unknown(key, stamp.number()), key, message);
        return true;
    }

    private void take(Producer producer, ProducerKey key, IncomingMessage message) {
        table.useUp(producer, stamp.number() - 1, stamp.floor());
        byte[] fallbackId = stamp.hasFallbackId() ? message.headers().copy(PublishHeader.MSG_ID) : NO_ID;
        PublishChecks.Verdict verdict = check(message);
        if (verdict == PublishChecks.Verdict.DUPLICATE) {
            table.useUp(producer, stamp.number(), stamp.floor());
            if (!store.isFull()) {
                table.admit(producer);
            }
            answer(message.duplicateOf(), StreamCommit.DUPLICATE_FIELD, key, message);
            return;
        }
        long sequence = 0;
        if (verdict == PublishChecks.Verdict.REJECT) {
            commit.refused(checks.error(), message);
        } else {
            sequence = store(producer, message, verdict == PublishChecks.Verdict.STORE);
        }
        if (sequence > 0) {
            if (fallbackId.length > 0) { // reveals a repeat even if the producer is forgotten
                ids.storedWithout(fallbackId, sequence, message.message().timeNanos);
            }
            ingest.acknowledgeOrdered(sequence, keyField(key), message);
        } else if (!stamp.isStrict()) {
            table.useUp(producer, stamp.number(), stamp.floor());
        }
    }

    private PublishChecks.Verdict check(IncomingMessage message) {
        if (stamp.hasFallbackId() && message.headers().has(PublishHeader.MSG_ID)) {
            message.duplicateOf(originalOf(message)); // stored before its producer was known, or was forgotten
            if (message.duplicateOf() > 0) {
                return PublishChecks.Verdict.DUPLICATE;
            }
            message.rewrite(message.edit().remove(PublishHeader.MSG_ID.guard()));
        }
        return checks.check(message);
    }

    /** The sequence that was stored with the message's id, or 0. */
    private long originalOf(IncomingMessage message) {
        return ids.isOn() && message.headers().hasValue(PublishHeader.MSG_ID) ? ids.find(message.headers()) : 0;
    }

    private long store(Producer producer, IncomingMessage message, boolean isRetained) {
        table.expect(producer, stamp.number());
        try {
            return ingest.store(message, isRetained);
        } finally {
            table.expect(null, 0);
        }
    }

    private void answerAgain(Producer producer, ProducerKey key, IncomingMessage message) {
        long sequence = table.sequenceOf(producer, stamp.number());
        if (sequence > 0) {
            String total = checks.counterTotalAt(sequence);
            // An application that gives ids itself is told of a repeat, as by any other server.
            boolean hasOwnId = message.headers().hasValue(PublishHeader.MSG_ID) && !stamp.hasFallbackId();
            String fields = total == null ? "" : StreamCommit.counterFields(total);
            answer(sequence, hasOwnId ? fields + StreamCommit.DUPLICATE_FIELD : fields, key, message);
            return;
        }
        long original = originalOf(message);
        if (original > 0) {
            answer(original, StreamCommit.DUPLICATE_FIELD, key, message);
        } else if (!producer.remembers(stamp.number())) {
            commit.refused(FORGOTTEN, message);
        } else { // usually its refusal was lost, and the reason still holds
            commit.refused(checks.check(message) == PublishChecks.Verdict.REJECT ? checks.error() : PASSED, message);
        }
    }

    private void answer(long sequence, String furtherFields, ProducerKey key, IncomingMessage message) {
        commit.answered(
                sequence,
                furtherFields + StreamCommit.ORDERED_FIELD + keyField(key),
                message.reply(),
                message.replyOffset(),
                message.replyLength());
    }

    private String keyField(ProducerKey key) {
        return stamp.isOpen() ? keys.fieldOf(key) : "";
    }
}
