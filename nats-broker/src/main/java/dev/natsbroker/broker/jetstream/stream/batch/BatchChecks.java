package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.stream.check.CounterTotals;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.schedule.ScheduleChecks;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates the messages of a batch one by one, against the stream and the preceding messages of the batch. The checks run in the order of a
 * replicated stream, even on a standalone server. Changes nothing but the message's headers. Owned by the lane.
 */
final class BatchChecks {
    /** What the batch has written to a subject. */
    private static final class Written {
        private long messages;
        private long bytes;
    }

    private final StreamContext context;
    private final ReadableStore store;
    private final PublishChecks checks;
    private final MessageIds ids;
    private final boolean single;
    private final CounterTotals counters;
    private final ScheduleChecks schedules;
    private final Set<String> batchIds = new HashSet<>();
    private final Map<String, Written> written = new HashMap<>();
    private final Map<String, Boolean> isSchedule = new HashMap<>();
    private final Map<String, Long> expected = new HashMap<>();
    private long count;
    private long duplicateOf;

    /** @param single whether each message is a batch of its own */
    BatchChecks(StreamContext context, PublishChecks checks, MessageIds ids, boolean single) {
        this.context = context;
        this.store = context.store();
        this.checks = checks;
        this.ids = ids;
        this.single = single;
        this.counters = new CounterTotals(context);
        this.schedules = new ScheduleChecks(context);
    }

    /** Begins a batch. */
    void begin() {
        if (count > 0) {
            batchIds.clear();
            written.clear();
            isSchedule.clear();
            expected.clear();
            counters.clear();
            count = 0;
        }
    }

    /** The sequence of the message that the last one duplicates, 0 if it is not a duplicate. */
    long duplicateOf() {
        return duplicateOf;
    }

    /** Why the next message of the batch is rejected, or null. */
    @Nullable
    ApiError check(IncomingMessage incoming) {
        boolean outer = store.repeatableReads(true);
        try {
            return decide(incoming);
        } catch (MissingMessageException e) {
            return e.error();
        } finally {
            store.repeatableReads(outer);
        }
    }

    private @Nullable ApiError decide(IncomingMessage incoming) {
        StreamConfig config = context.config();
        NewMessage message = incoming.message();
        duplicateOf = 0;
        long size = store.sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        if (config.storage() == StorageType.FILE && size > PublishChecks.RECORD_MAX) {
            return JetStreamError.STREAM_STORE_FAILED.with("message too large");
        }
        if (message.subjectLength > PublishChecks.SUBJECT_MAX) {
            return PublishChecks.SUBJECT_TOO_LONG;
        }
        if (message.headersLength > PublishChecks.HEADERS_MAX) {
            return JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM.toError();
        }
        ApiError rejection = incoming.headers().isEmpty() ? null : identity(incoming, config);
        if (rejection == null && config.allowMsgCounter()) {
            rejection = counters.add(incoming, config);
        }
        if (rejection == null && !incoming.headers().isEmpty()) {
            rejection = order(incoming, config);
        }
        return rejection != null ? rejection : track(incoming, config, size);
    }

    private @Nullable ApiError identity(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        ApiError rejection = counters.shape(incoming, config);
        if (rejection != null) {
            return rejection;
        }
        if (headers.hasValue(PublishHeader.EXPECTED_STREAM)
                && !headers.is(PublishHeader.EXPECTED_STREAM, config.name().getBytes(StandardCharsets.UTF_8))) {
            return JetStreamError.STREAM_NOT_MATCH.toError();
        }
        long ttl = MessageTtl.of(headers);
        if (ttl != MessageTtl.NONE && !config.allowMsgTtl()) {
            return JetStreamError.MESSAGE_TTL_DISABLED.toError();
        }
        if (ttl == MessageTtl.INVALID) {
            return JetStreamError.MESSAGE_TTL_INVALID.toError();
        }
        if (isDuplicate(headers)) {
            return JetStreamError.ATOMIC_PUBLISH_CONTAINS_DUPLICATE_MESSAGE.toError();
        }
        return headers.hasValue(PublishHeader.STREAM_SOURCE)
                ? JetStreamError.MESSAGE_SOURCE_HEADER_NOT_ALLOWED.toError()
                : null;
    }

    private boolean isDuplicate(PublishHeaders headers) {
        if (!headers.hasValue(PublishHeader.MSG_ID)) {
            return false;
        }
        if (!single && !batchIds.add(headers.text(PublishHeader.MSG_ID))) {
            return true;
        }
        if (ids.isOn()) {
            duplicateOf = ids.find(headers);
        }
        return duplicateOf > 0;
    }

    private @Nullable ApiError order(IncomingMessage incoming, StreamConfig config) {
        ApiError rejection = lastSequence(incoming.headers());
        if (rejection == null) {
            rejection = lastOfSubject(incoming);
        }
        if (rejection == null) {
            rejection = schedules.check(incoming, isSchedule);
        }
        return rejection == null ? rollUp(incoming, config) : rejection;
    }

    private @Nullable ApiError lastSequence(PublishHeaders headers) {
        if (!headers.hasValue(PublishHeader.EXPECTED_LAST_SEQUENCE)) {
            return null;
        }
        long last = store.lastSequence() + count;
        if (headers.number(PublishHeader.EXPECTED_LAST_SEQUENCE) != last) {
            return JetStreamError.STREAM_WRONG_LAST_SEQUENCE.with(last);
        }
        return count > 0 ? JetStreamError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.toError() : null;
    }

    private @Nullable ApiError lastOfSubject(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        boolean other = headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT);
        if (!headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE)) {
            return other ? JetStreamError.STREAM_EXPECTED_LAST_SEQ_PER_SUBJECT_INVALID.toError() : null;
        }
        String subject = other ? otherSubject(headers) : subjectOf(incoming);
        if (written.containsKey(subject)) {
            return JetStreamError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.toError();
        }
        long last = expected.computeIfAbsent(subject, key -> checks.lastOfExpectedSubject(incoming));
        return headers.number(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE) == last
                ? null
                : JetStreamError.STREAM_WRONG_LAST_SEQUENCE.with(last);
    }

    private static String otherSubject(PublishHeaders headers) {
        byte[] other = headers.copy(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT);
        return ScheduleChecks.key(other, 0, other.length);
    }

    private static String subjectOf(IncomingMessage incoming) {
        NewMessage message = incoming.message();
        return ScheduleChecks.key(message.subject, message.subjectOffset, message.subjectLength);
    }

    /** A roll-up must not remove what the batch itself has written. */
    private @Nullable ApiError rollUp(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        if (!headers.hasValue(PublishHeader.ROLLUP)) {
            return null;
        }
        String problem = null;
        if (!PublishChecks.isRollupAllowed(config)) {
            problem = "rollup not permitted";
        } else if (headers.isIgnoringCase(PublishHeader.ROLLUP, "sub")) {
            problem = written.containsKey(subjectOf(incoming)) ? "batch rollup sub invalid" : null;
        } else if (headers.isIgnoringCase(PublishHeader.ROLLUP, "all")) {
            problem = count > 0 ? "batch rollup all invalid" : null;
        } else {
            String value = headers.text(PublishHeader.ROLLUP).toLowerCase(Locale.ROOT);
            problem = "rollup value invalid: " + dev.natsbroker.broker.subject.Subjects.quote(value);
        }
        return problem == null ? null : JetStreamError.STREAM_ROLLUP_FAILED.with(problem);
    }

    private @Nullable ApiError track(IncomingMessage incoming, StreamConfig config, long size) {
        count++;
        if (single && config.discard() != DiscardPolicy.NEW) {
            return null;
        }
        String subject = subjectOf(incoming);
        Written own = written.computeIfAbsent(subject, key -> new Written());
        own.messages++;
        own.bytes += size;
        isSchedule.put(subject, incoming.headers().hasValue(PublishHeader.SCHEDULE));
        if (config.discard() != DiscardPolicy.NEW) {
            return null;
        }
        String full = full(incoming, config, own);
        return full == null ? null : JetStreamError.STREAM_STORE_FAILED.with(full);
    }

    private @Nullable String full(IncomingMessage incoming, StreamConfig config, Written own) {
        long messages = store.messages();
        long bytes = store.bytes();
        for (Written each : written.values()) {
            messages += each.messages;
            bytes += each.bytes;
        }
        if (config.maxMsgs() > 0 && messages > config.maxMsgs()) {
            return "maximum messages exceeded";
        }
        if (config.maxBytes() > 0 && bytes > config.maxBytes()) {
            return "maximum bytes exceeded";
        }
        NewMessage message = incoming.message();
        return config.discardNewPerSubject()
                        && config.maxMsgsPerSubject() > 0
                        && !incoming.headers().hasValue(PublishHeader.ROLLUP)
                        && store.countOf(message.subject, message.subjectOffset, message.subjectLength)
                                        + own.messages
                                        + Long.signum(store.lostLastOf(
                                                message.subject, message.subjectOffset, message.subjectLength))
                                > config.maxMsgsPerSubject()
                ? "maximum messages per subject exceeded"
                : null;
    }
}
