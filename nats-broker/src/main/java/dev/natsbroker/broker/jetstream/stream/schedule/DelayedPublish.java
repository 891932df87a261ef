package dev.natsbroker.broker.jetstream.stream.schedule;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a message with {@code Nats-Schedule: @delay} and a duration or a time into a schedule that fires once. That has one of the
 * {@link DelayedSubjects}, so that no other replaces it, and the message's subject as its target. Owned by the lane.
 */
final class DelayedPublish {
    private static final String DELAY = "@delay ";

    /** A schedule may fire a little late. */
    private static final Duration AGE_MARGIN = Duration.ofSeconds(1);

    /** Of the subject and the headers, so that those of the schedule fit too. */
    private static final int HEAD_MAX = 65_000;

    private static final Duration LONGEST = ChronoUnit.CENTURIES.getDuration();

    private static final List<PublishHeader> EXCLUDED = List.of(
            PublishHeader.ROLLUP,
            PublishHeader.SCHEDULE_TARGET,
            PublishHeader.SCHEDULE_SOURCE,
            PublishHeader.SCHEDULE_TTL,
            PublishHeader.SCHEDULE_ROLLUP,
            PublishHeader.SCHEDULE_TIME_ZONE,
            PublishHeader.SCHEDULE_NEXT,
            PublishHeader.SCHEDULER);

    private final StreamContext context;
    private @Nullable Nuid tokens;

    DelayedPublish(StreamContext context) {
        this.context = context;
    }

    static boolean isAskedIn(PublishHeaders headers) {
        return headers.hasValue(PublishHeader.SCHEDULE)
                && headers.text(PublishHeader.SCHEDULE).startsWith(DELAY);
    }

    /** Returns why the message cannot be delayed, or null when it has become a schedule. */
    @Nullable
    ApiError convert(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        if (!context.config().allowMsgSchedules()) {
            return error(JetStreamError.MESSAGE_SCHEDULES_DISABLED, "set allow_msg_schedules on the stream");
        }
        if (MessageTtl.of(headers) == MessageTtl.INVALID) {
            return JetStreamError.MESSAGE_TTL_INVALID.toError();
        }
        for (PublishHeader header : EXCLUDED) {
            if (headers.has(header)) {
                return invalid("leave out the header " + header.headerName());
            }
        }
        Instant now = context.services().clock().now();
        String value = headers.text(PublishHeader.SCHEDULE).substring(DELAY.length());
        Duration delay = delayOf(value, now);
        if (delay == null || delay.compareTo(LONGEST) > 0) {
            return invalid(Subjects.quote(value)
                    + " is neither a duration such as 90s nor a time of RFC 3339 within 100 years");
        }
        Duration maxAge = Duration.ofNanos(context.config().maxAgeNanos());
        if (!maxAge.isZero() && delay.plus(AGE_MARGIN).compareTo(maxAge) > 0) {
            return invalid("it is due in " + GoDuration.text(delay.toNanos()) + ", and the stream's max_age of "
                    + GoDuration.text(maxAge.toNanos()) + " would remove it; raise max_age beyond the longest delay");
        }
        if (incoming.message().headersLength + incoming.message().subjectLength > HEAD_MAX) {
            return JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM.toError();
        }
        rewrite(incoming, now.plus(delay));
        return null;
    }

    /** Zero for the past; null if the value is malformed. */
    private static @Nullable Duration delayOf(String value, Instant now) {
        try {
            Duration delay = value.contains(":") ? Duration.between(now, GoTime.parse(value)) : GoDuration.parse(value);
            return delay.isNegative() ? Duration.ZERO : delay;
        } catch (GoJsonException | IllegalArgumentException e) {
            return null;
        }
    }

    private void rewrite(IncomingMessage incoming, Instant due) {
        NewMessage message = incoming.message();
        String target =
                new String(message.subject, message.subjectOffset, message.subjectLength, StandardCharsets.UTF_8);
        String ttl = incoming.headers().text(PublishHeader.TTL);
        HeaderBlock block = incoming.edit()
                .remove(PublishHeader.TTL.guard())
                .set(PublishHeader.SCHEDULE.headerName(), "@at " + due)
                .add(PublishHeader.SCHEDULE_TARGET.headerName(), target);
        incoming.rewrite(ttl.isEmpty() ? block : block.add(PublishHeader.SCHEDULE_TTL.headerName(), ttl));
        if (tokens == null) {
            tokens = new Nuid(context.services().random());
        }
        byte[] subject = DelayedSubjects.of(tokens.next());
        message.subject(subject, 0, subject.length);
    }

    static ApiError invalid(String reason) {
        return error(JetStreamError.MESSAGE_SCHEDULES_PATTERN_INVALID, reason);
    }

    private static ApiError error(JetStreamError kind, String reason) {
        ApiError error = kind.toError();
        return new ApiError(error.code(), error.errCode(), "the message cannot be delayed: " + reason);
    }
}
