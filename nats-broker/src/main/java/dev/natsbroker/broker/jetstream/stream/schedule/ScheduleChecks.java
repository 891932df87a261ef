package dev.natsbroker.broker.jetstream.stream.schedule;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the {@code Nats-Schedule*} headers of a message (ADR-51). Owned by the lane. */
public final class ScheduleChecks {
    static final byte[] PURGE = "purge".getBytes(StandardCharsets.US_ASCII);

    private static final String SUBJECT_ROLLUP = "sub";
    private static final byte[] SUBJECT_ROLLUP_BYTES = SUBJECT_ROLLUP.getBytes(StandardCharsets.US_ASCII);

    private final StreamContext context;
    private final DelayedPublish delayed;
    private final StoredMessage stored = new StoredMessage();
    private final PublishHeaders storedHeaders = new PublishHeaders();

    public ScheduleChecks(StreamContext context) {
        this.context = context;
        this.delayed = new DelayedPublish(context);
    }

    /** Like {@link #check}, for a message outside of a batch, which may also be a delayed one. */
    public @Nullable ApiError checkSingle(IncomingMessage incoming) {
        return DelayedPublish.isAskedIn(incoming.headers()) ? delayed.convert(incoming) : check(incoming, Map.of());
    }

    /** A subject as a key of {@code staged}: one character per byte. */
    public static String key(byte[] subject, int offset, int length) {
        return new String(subject, offset, length, StandardCharsets.ISO_8859_1);
    }

    /**
     * Why the message is rejected, or null. A schedule gets {@code Nats-Rollup: sub}.
     *
     * @param staged subjects that its batch has written to, and whether their last message is a schedule
     */
    @Nullable
    public ApiError check(IncomingMessage incoming, Map<String, Boolean> staged) {
        PublishHeaders headers = incoming.headers();
        if (headers.isEmpty()) {
            return null;
        }
        if (DelayedPublish.isAskedIn(headers)) {
            return DelayedPublish.invalid("publish it outside of a batch");
        }
        StreamConfig config = context.config();
        JetStreamError error = schedule(incoming, config);
        if (error == null) {
            error = scheduler(incoming, config, staged);
        }
        return error == null ? null : error.toError();
    }

    private @Nullable JetStreamError schedule(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        JetStreamError error = pattern(headers);
        boolean isSchedule = headers.hasValue(PublishHeader.SCHEDULE);
        if (error != null || isSchedule) {
            if (!config.allowMsgSchedules()) {
                return JetStreamError.MESSAGE_SCHEDULES_DISABLED;
            }
        }
        if (error == null && isSchedule) {
            error = options(headers, config);
            if (error == null) {
                error = subjects(incoming, config);
            }
            if (error == null) {
                error = rollUp(incoming);
            }
        }
        return error;
    }

    /** Parses the schedule in the headers; null if there is no valid one. */
    static @Nullable MessageSchedule parse(PublishHeaders headers) {
        ZoneId zone = null;
        if (headers.has(PublishHeader.SCHEDULE_TIME_ZONE)) {
            zone = MessageSchedule.zone(headers.text(PublishHeader.SCHEDULE_TIME_ZONE));
            if (zone == null) {
                return null;
            }
        }
        return MessageSchedule.parse(headers.text(PublishHeader.SCHEDULE), zone);
    }

    private @Nullable JetStreamError pattern(PublishHeaders headers) {
        if (headers.has(PublishHeader.SCHEDULE_TIME_ZONE)
                && MessageSchedule.zone(headers.text(PublishHeader.SCHEDULE_TIME_ZONE)) == null) {
            return JetStreamError.MESSAGE_SCHEDULES_TIME_ZONE_INVALID;
        }
        if (!headers.hasValue(PublishHeader.SCHEDULE)) {
            return null;
        }
        MessageSchedule schedule = parse(headers);
        long now = context.services().clock().epochNanos();
        return schedule == null || schedule.repeats() && schedule.next(now, now) == MessageSchedule.NEVER
                ? JetStreamError.MESSAGE_SCHEDULES_PATTERN_INVALID
                : null;
    }

    private static @Nullable JetStreamError options(PublishHeaders headers, StreamConfig config) {
        boolean ttl = headers.hasValue(PublishHeader.SCHEDULE_TTL);
        if (ttl) {
            int start = headers.start(PublishHeader.SCHEDULE_TTL);
            int length = headers.length(PublishHeader.SCHEDULE_TTL);
            if (MessageTtl.parse(headers.bytes(), start, length) == MessageTtl.INVALID) {
                return JetStreamError.MESSAGE_SCHEDULES_TTL_INVALID;
            }
        }
        if (headers.hasValue(PublishHeader.SCHEDULE_ROLLUP)
                && !headers.is(PublishHeader.SCHEDULE_ROLLUP, SUBJECT_ROLLUP_BYTES)) {
            return JetStreamError.MESSAGE_SCHEDULES_ROLLUP_INVALID;
        }
        return ttl && !config.allowMsgTtl() ? JetStreamError.MESSAGE_TTL_DISABLED : null;
    }

    private static @Nullable JetStreamError subjects(IncomingMessage incoming, StreamConfig config) {
        byte[] target = incoming.headers().copy(PublishHeader.SCHEDULE_TARGET);
        byte[] source = incoming.headers().copy(PublishHeader.SCHEDULE_SOURCE);
        if (!Subjects.isValidPublish(target, 0, target.length)
                || Subjects.hasWhitespace(target, 0, target.length)
                || isSubject(incoming, target)) {
            return JetStreamError.MESSAGE_SCHEDULES_TARGET_INVALID;
        }
        if (source.length > 0
                && (Arrays.equals(source, target)
                        || isSubject(incoming, source)
                        || !Subjects.isValidPublish(source, 0, source.length))) {
            return JetStreamError.MESSAGE_SCHEDULES_SOURCE_INVALID;
        }
        if (!isCaptured(target, config)) {
            return JetStreamError.MESSAGE_SCHEDULES_TARGET_INVALID;
        }
        return source.length > 0 && !isCaptured(source, config)
                ? JetStreamError.MESSAGE_SCHEDULES_SOURCE_INVALID
                : null;
    }

    private static boolean isCaptured(byte[] subject, StreamConfig config) {
        return config.subjects().stream()
                .anyMatch(own -> Subjects.collides(own.getBytes(StandardCharsets.UTF_8), subject));
    }

    private static boolean isSubject(IncomingMessage incoming, byte[] subject) {
        NewMessage message = incoming.message();
        int start = message.subjectOffset;
        return Arrays.equals(message.subject, start, start + message.subjectLength, subject, 0, subject.length);
    }

    /** There is one schedule for a subject, so a new one replaces the old one. */
    private static @Nullable JetStreamError rollUp(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        if (!headers.hasValue(PublishHeader.ROLLUP)) {
            incoming.rewrite(incoming.edit().set(PublishHeader.ROLLUP.headerName(), SUBJECT_ROLLUP));
            return null;
        }
        return headers.isIgnoringCase(PublishHeader.ROLLUP, SUBJECT_ROLLUP)
                ? null
                : JetStreamError.MESSAGE_SCHEDULES_ROLLUP_INVALID;
    }

    /** Clients use {@code Nats-Schedule-Next} and {@code Nats-Scheduler} together, to cancel a schedule. */
    private @Nullable JetStreamError scheduler(
            IncomingMessage incoming, StreamConfig config, Map<String, Boolean> staged) {
        PublishHeaders headers = incoming.headers();
        if (!headers.hasValue(PublishHeader.SCHEDULE_NEXT)) {
            return headers.hasValue(PublishHeader.SCHEDULER)
                    ? JetStreamError.MESSAGE_SCHEDULES_SCHEDULER_INVALID
                    : null;
        }
        byte[] scheduler = headers.copy(PublishHeader.SCHEDULER);
        if (!headers.is(PublishHeader.SCHEDULE_NEXT, PURGE)
                || isSubject(incoming, scheduler)
                || !Subjects.isValidPublish(scheduler, 0, scheduler.length)) {
            return JetStreamError.MESSAGE_SCHEDULES_SCHEDULER_INVALID;
        }
        if (!config.allowMsgSchedules()) {
            return JetStreamError.MESSAGE_SCHEDULES_DISABLED;
        }
        return isOtherThanSchedule(scheduler, staged) ? JetStreamError.MESSAGE_SCHEDULES_SCHEDULER_INVALID : null;
    }

    private boolean isOtherThanSchedule(byte[] subject, Map<String, Boolean> staged) {
        Boolean schedule = staged.get(key(subject, 0, subject.length));
        if (schedule != null) {
            return !schedule;
        }
        ReadableStore store = context.store();
        if (!store.read(store.lastOf(subject, 0, subject.length), stored)) {
            return false;
        }
        if (stored.headersLength() == 0) {
            return true;
        }
        storedHeaders.scan(stored.buffer(), stored.headersOffset(), stored.headersLength());
        return !storedHeaders.hasValue(PublishHeader.SCHEDULE);
    }
}
