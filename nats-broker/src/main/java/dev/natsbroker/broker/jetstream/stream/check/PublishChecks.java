package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.schedule.ScheduleChecks;
import dev.natsbroker.broker.message.ServerHeaders;
import dev.natsbroker.broker.subject.Subjects;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a message may be stored. The first check that fails determines the error: record size, sealed stream, message and header
 * size, expectations, duplicate, last id and roll-up, counter, limits. Changes nothing but the check results in the message,
 * and tells {@link QueueSpace} of it. Owned by the
 * lane.
 */
public final class PublishChecks {
    /** The decision on a message. */
    public enum Verdict {
        /** Store it. */
        STORE,
        /** No consumer is interested: it only consumes a sequence. */
        SKIP,
        /** It was stored before: see {@link IncomingMessage#duplicateOf}. */
        DUPLICATE,
        /** Reject it with {@link PublishChecks#error}. */
        REJECT
    }

    public static final int RECORD_MAX = 32 << 20;
    public static final int HEADERS_MAX = 65_535;

    /** Stored records have 16 bits for its length. */
    public static final int SUBJECT_MAX = 65_535;

    public static final ApiError SUBJECT_TOO_LONG =
            JetStreamError.STREAM_STORE_FAILED.with("subject exceeds maximum allowed of 64k");
    private static final ApiError NONE = new ApiError(0, 0, "");

    private final StreamContext context;
    private final ReadableStore store;
    private final MessageIds ids;
    private final UsageReport usage;
    private final StreamListeners listeners;
    private final byte[] streamName;
    private final CounterRule counter;
    private final ScheduleChecks schedules;
    private final SessionReserve reserve;
    private final QueueSpace queueSpace;
    private final StoredMessage stored = new StoredMessage();
    private ApiError error = NONE;

    public PublishChecks(StreamContext context, MessageIds ids, UsageReport usage, StreamListeners listeners) {
        this.context = context;
        this.store = context.store();
        this.ids = ids;
        this.usage = usage;
        this.listeners = listeners;
        this.queueSpace = new QueueSpace(context, usage);
        this.streamName = context.config().name().getBytes(StandardCharsets.UTF_8);
        this.counter = new CounterRule(context);
        this.schedules = new ScheduleChecks(context);
        this.reserve = new SessionReserve(context, usage);
    }

    /** Why the last message was rejected. */
    public ApiError error() {
        return error;
    }

    private Verdict reject(ApiError reason) {
        error = reason;
        return Verdict.REJECT;
    }

    private Verdict reject(JetStreamError reason) {
        return reject(reason.toError());
    }

    /** Runs all checks for a message that is not part of a batch. */
    public Verdict check(IncomingMessage incoming) {
        boolean outer = store.repeatableReads(true);
        try {
            return decide(incoming);
        } catch (MissingMessageException e) {
            return reject(e.error());
        } finally {
            store.repeatableReads(outer);
        }
    }

    private Verdict decide(IncomingMessage incoming) {
        StreamConfig config = context.config();
        NewMessage message = incoming.message();
        long size = size(message);
        if (config.storage() == StorageType.FILE && size > RECORD_MAX) {
            return reject(JetStreamError.STREAM_STORE_FAILED.with("message too large"));
        }
        if (message.subjectLength > SUBJECT_MAX) {
            return reject(SUBJECT_TOO_LONG);
        }
        if (config.sealed()) {
            return reject(JetStreamError.STREAM_SEALED);
        }
        if (isTooLarge(incoming, config)) {
            return reject(JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM);
        }
        if (message.headersLength > HEADERS_MAX) {
            return reject(JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM);
        }
        if (!incoming.headers().isEmpty()) {
            ApiError rejection = expectations(incoming, config);
            if (rejection != null) {
                return reject(rejection);
            }
            if (isDuplicate(incoming, config)) {
                return Verdict.DUPLICATE;
            }
            rejection = lastIdAndRollup(incoming, config);
            if (rejection != null) {
                return reject(rejection);
            }
        }
        if (claimsSource(incoming, config)) {
            return reject(JetStreamError.MESSAGE_SOURCE_HEADER_NOT_ALLOWED);
        }
        if (config.allowMsgCounter()) {
            ApiError rejection = counter.apply(incoming);
            if (rejection != null) {
                return reject(rejection);
            }
            if (isTooLarge(incoming, config)) {
                return reject(JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM);
            }
            size = size(message);
        }
        return space(incoming, config, size);
    }

    /** The limit is for publishers. Applied to what servers add, it would let one large message stop a consumer, a source or a schedule. */
    private static boolean isTooLarge(IncomingMessage incoming, StreamConfig config) {
        if (config.maxMsgSize() < 0 || incoming.size() <= config.maxMsgSize() || incoming.isDeadLetter()) {
            return false;
        }
        NewMessage message = incoming.message();
        return !incoming.isSourced()
                || incoming.size()
                                - ServerHeaders.lengthIn(message.headers, message.headersOffset, message.headersLength)
                        > config.maxMsgSize();
    }

    private long size(NewMessage message) {
        return store.sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
    }

    private @Nullable ApiError expectations(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        ApiError rejection = counter.shape(incoming, config);
        if (rejection != null) {
            return rejection;
        }
        if (headers.hasValue(PublishHeader.EXPECTED_STREAM) && !headers.is(PublishHeader.EXPECTED_STREAM, streamName)) {
            return JetStreamError.STREAM_NOT_MATCH.toError();
        }
        if (!config.allowMsgTtl() && !incoming.isSourced() && headers.hasValue(PublishHeader.TTL)) {
            long ttl = MessageTtl.of(headers);
            if (ttl != MessageTtl.INVALID && ttl != MessageTtl.NONE) {
                return JetStreamError.MESSAGE_TTL_DISABLED.toError();
            }
        }
        rejection = expectedSequences(incoming);
        if (rejection == null && !incoming.isSourced()) {
            rejection = schedules.checkSingle(incoming);
            if (rejection == null && headers.hasValue(PublishHeader.STREAM_SOURCE)) {
                rejection = JetStreamError.MESSAGE_SOURCE_HEADER_NOT_ALLOWED.toError();
            }
        }
        return rejection;
    }

    /** In a stream with sources, readers take any spelling of the header for the server's. */
    private static boolean claimsSource(IncomingMessage incoming, StreamConfig config) {
        return !incoming.isSourced() && !config.sources().isEmpty() && incoming.claims(PublishHeader.STREAM_SOURCE);
    }

    private @Nullable ApiError expectedSequences(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        if (headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE)) {
            long last = lastOfExpectedSubject(incoming);
            if (headers.number(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE) != last) {
                return JetStreamError.STREAM_WRONG_LAST_SEQUENCE.with(last);
            }
        } else if (headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT)) {
            return JetStreamError.STREAM_EXPECTED_LAST_SEQ_PER_SUBJECT_INVALID.toError();
        }
        long last = store.lastSequence();
        if (headers.hasValue(PublishHeader.EXPECTED_LAST_SEQUENCE)
                && headers.number(PublishHeader.EXPECTED_LAST_SEQUENCE) != last) {
            return JetStreamError.STREAM_WRONG_LAST_SEQUENCE.with(last);
        }
        return null;
    }

    public long lastOfExpectedSubject(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        NewMessage message = incoming.message();
        if (!headers.hasValue(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT)) {
            return lastOf(message.subject, message.subjectOffset, message.subjectLength);
        }
        byte[] other = headers.copy(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT);
        if (Subjects.isLiteral(other, 0, other.length)) {
            return lastOf(other, 0, other.length);
        }
        SubjectFilter filter = SubjectFilter.of(other);
        return Math.max(
                store.lastMatching(filter, store.lastSequence()), store.lostLastMatching(filter, store.lastSequence()));
    }

    /** A damaged message still holds its subject. */
    private long lastOf(byte[] subject, int offset, int length) {
        return Math.max(store.lastOf(subject, offset, length), store.lostLastOf(subject, offset, length));
    }

    private boolean isDuplicate(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        if (!ids.isOn() || !headers.hasValue(PublishHeader.MSG_ID) || config.mirror() != null) {
            return false;
        }
        long original = incoming.isDeadLetter() ? ids.findDeadLetter(headers) : ids.find(headers);
        incoming.duplicateOf(original);
        return original > 0;
    }

    private @Nullable ApiError lastIdAndRollup(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        if (headers.hasValue(PublishHeader.EXPECTED_LAST_MSG_ID)
                && !ids.isLast(headers.copy(PublishHeader.EXPECTED_LAST_MSG_ID))) {
            return JetStreamError.STREAM_WRONG_LAST_MSG_ID.with(new String(ids.last(), StandardCharsets.UTF_8));
        }
        if (!headers.hasValue(PublishHeader.ROLLUP)) {
            return null;
        }
        if (!isRollupAllowed(config) && !incoming.isSourced()) {
            return JetStreamError.STREAM_ROLLUP_FAILED.with("rollup not permitted");
        }
        incoming.rollup(IncomingMessage.Rollup.of(headers));
        if (incoming.rollup() == IncomingMessage.Rollup.NONE) {
            String value = Subjects.quote(headers.text(PublishHeader.ROLLUP).toLowerCase(Locale.ROOT));
            return JetStreamError.STREAM_ROLLUP_FAILED.with("rollup value invalid: " + value);
        }
        return null;
    }

    public static boolean isRollupAllowed(StreamConfig config) {
        return config.allowRollup() && !config.denyPurge();
    }

    /** The total that a message of a counter has stored; null for other streams, and if the message is gone. */
    public @Nullable String counterTotalAt(long sequence) {
        BigInteger total = context.config().allowMsgCounter() && store.read(sequence, stored)
                ? CounterRule.total(stored.buffer(), stored.payloadOffset(), stored.payloadLength())
                : null;
        return total == null ? null : total.toString();
    }

    /** Makes space for the messages that pass these checks. */
    public QueueSpace queueSpace() {
        return queueSpace;
    }

    /** The checks of limits. */
    private Verdict space(IncomingMessage incoming, StreamConfig config, long size) {
        NewMessage message = incoming.message();
        // Schedules leave the heap by firing, so that must go on.
        boolean isScheduled = config.allowMsgSchedules()
                && incoming.isSourced()
                && incoming.headers().hasValue(PublishHeader.SCHEDULER);
        StreamHost.Rejection noSpace = isScheduled ? usage.storageFor(size) : usage.spaceFor(size);
        // A device whose message is refused may be disconnected, so one that no session needs is not.
        if ((noSpace == StreamHost.Rejection.SERVER || noSpace == StreamHost.Rejection.HEAP)
                && !config.name().equals(MqttAssets.MESSAGES)
                && !reserve.admits(message, size, noSpace)) {
            return reject(usage.refuse(noSpace));
        }
        if (config.retention() == RetentionPolicy.INTEREST
                && !listeners.isInterestedIn(message.subject, message.subjectOffset, message.subjectLength)) {
            return Verdict.SKIP;
        }
        queueSpace.wanted(size);
        if (noSpace != null && !reserve.admits(message, size, noSpace)) {
            return reject(usage.refuse(noSpace));
        }
        if (incoming.headers().hasValue(PublishHeader.TTL) && !takeTtl(incoming, config)) {
            return reject(JetStreamError.MESSAGE_TTL_INVALID);
        }
        if (config.discard() == DiscardPolicy.NEW) {
            String full = full(incoming, config, size(message));
            if (full != null) {
                return reject(JetStreamError.STREAM_STORE_FAILED.with(full));
            }
        }
        return Verdict.STORE;
    }

    /** A TTL below that of the stream's delete markers is raised to it, or a marker could be missed (ADR-43). */
    public static boolean takeTtl(IncomingMessage incoming, StreamConfig config) {
        long ttl = MessageTtl.of(incoming.headers());
        if (ttl == MessageTtl.INVALID) {
            return false;
        }
        long least = config.subjectDeleteMarkerTtlNanos() / 1_000_000_000L;
        if (ttl > 0 && ttl < least && config.maxMsgsPerSubject() != 1) {
            ttl = least;
            incoming.rewrite(incoming.edit().set(PublishHeader.TTL.headerName(), Long.toString(least)));
        }
        incoming.ttlSeconds(ttl);
        return true;
    }

    /** Why a stream with discard policy new is too full for this message, or null if it is not. */
    private @Nullable String full(IncomingMessage incoming, StreamConfig config, long size) {
        NewMessage message = incoming.message();
        boolean tooMany = config.maxMsgs() > 0 && store.messages() >= config.maxMsgs();
        boolean tooLarge = config.maxBytes() > 0 && store.bytes() + size > config.maxBytes();
        if (!tooMany && !tooLarge && !config.discardNewPerSubject()) {
            return null;
        }
        long max = config.maxMsgsPerSubject();
        long count = max > 0 ? store.countOf(message.subject, message.subjectOffset, message.subjectLength) : 0;
        boolean replaces = max > 0 && count >= max;
        long lost = Long.signum(store.lostLastOf(message.subject, message.subjectOffset, message.subjectLength));
        if (max > 0
                && count + lost >= max
                && config.discardNewPerSubject()
                && !incoming.headers().hasValue(PublishHeader.ROLLUP)) {
            return "maximum messages per subject exceeded";
        }
        if (tooMany && !replaces) {
            return "maximum messages exceeded";
        }
        return tooLarge && (!replaces || sizeOfFirst(message) < size) ? "maximum bytes exceeded" : null;
    }

    private long sizeOfFirst(NewMessage message) {
        long sequence = store.firstOf(message.subject, message.subjectOffset, message.subjectLength);
        return store.read(sequence, stored)
                ? store.sizeOf(stored.subjectLength(), stored.headersLength(), stored.payloadLength())
                : 0;
    }
}
