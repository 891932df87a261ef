package dev.natsbroker.broker.jetstream.stream.schedule;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.message.TimeText;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the message of a schedule that is due, and stores it in the stream. Owned by the lane. */
final class ScheduledPublish {
    private static final HeaderGuard NOT_COPIED = HeaderGuard.of(
                    PublishHeader.MSG_ID.headerName(),
                    PublishHeader.TTL.headerName(),
                    PublishHeader.ROLLUP.headerName())
            .andPrefixes(PublishHeader.SCHEDULE.headerName(), "Nats-Expected-");
    private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX");
    private static final byte[] NOTHING = {};

    private final StreamContext context;
    private final Function<IncomingMessage, @Nullable ApiError> publisher;
    private final StoredMessage schedule = new StoredMessage();
    private final StoredMessage source = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();
    private final HeaderBlock block = new HeaderBlock();
    private final IncomingMessage incoming = new IncomingMessage();
    private final TimeText utc = new TimeText();

    ScheduledPublish(StreamContext context, Function<IncomingMessage, @Nullable ApiError> publisher) {
        this.context = context;
        this.publisher = publisher;
    }

    /** Publishes; returns false if the stored message is no longer a schedule. The stream's checks may still reject the published message. */
    boolean publish(ScheduleTable.Entry entry) {
        ReadableStore store = context.store();
        if (!store.read(entry.sequence(), schedule) || schedule.headersLength() == 0) {
            return false;
        }
        headers.scan(schedule.buffer(), schedule.headersOffset(), schedule.headersLength());
        MessageSchedule parsed = headers.hasValue(PublishHeader.SCHEDULE) ? ScheduleChecks.parse(headers) : null;
        byte[] target = headers.copy(PublishHeader.SCHEDULE_TARGET);
        long now = context.services().clock().epochNanos();
        long next = parsed == null ? MessageSchedule.NEVER : parsed.next(entry.dueNanos(), now);
        // A schedule restored from a backup was never validated.
        boolean hasTarget = target.length > 0 && !Subjects.hasWhitespace(target, 0, target.length);
        if (parsed == null || next == MessageSchedule.NEVER || !hasTarget) {
            return false;
        }
        StoredMessage content;
        try {
            content = content(store);
        } catch (MissingMessageException e) {
            if (!e.isDamaged()) {
                throw e;
            }
            report(entry, e.error());
            return true;
        }
        String following = parsed.repeats() ? text(next, parsed.zone()) : "purge";
        byte[] headerBlock = headers(entry, content, following);
        byte[] payload = Arrays.copyOfRange(
                content.buffer(), content.payloadOffset(), content.payloadOffset() + content.payloadLength());
        incoming.take(target, headerBlock, payload, true);
        ApiError rejection = publisher.apply(incoming);
        if (rejection != null) {
            report(entry, rejection);
        }
        return true;
    }

    /** Nobody waits for an answer, and the schedule is retried for as long as it exists. */
    private void report(ScheduleTable.Entry entry, ApiError rejection) {
        context.refused(
                Level.WARN,
                RefusalCause.SCHEDULE_FAILED,
                "rejects the message of the schedule " + Subjects.quote(bytes(entry.subject()))
                        + ", and will try again: " + Subjects.quote(rejection.description()));
    }

    /** The last message of the source subject, or the schedule itself. */
    private StoredMessage content(ReadableStore store) {
        byte[] subject = headers.copy(PublishHeader.SCHEDULE_SOURCE);
        return subject.length > 0 && store.readLast(subject, 0, subject.length, source) ? source : schedule;
    }

    private byte[] headers(ScheduleTable.Entry entry, StoredMessage content, String following) {
        String ttl = headers.text(PublishHeader.SCHEDULE_TTL);
        String rollup = headers.text(PublishHeader.SCHEDULE_ROLLUP);
        block.copy(content.buffer(), content.headersOffset(), content.headersLength(), NOT_COPIED);
        add(PublishHeader.SCHEDULER, new String(bytes(entry.subject()), StandardCharsets.UTF_8));
        add(PublishHeader.SCHEDULE_NEXT, following);
        add(PublishHeader.TTL, ttl);
        add(PublishHeader.ROLLUP, rollup);
        return block.length() == 0 ? NOTHING : block.toByteArray();
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.ISO_8859_1);
    }

    private void add(PublishHeader header, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            block.add(header.headerName(), value);
        }
    }

    private String text(long timeNanos, ZoneId zone) {
        return zone.equals(ZoneOffset.UTC)
                ? utc.format(timeNanos).toString()
                : LOCAL_TIME.format(Instant.ofEpochSecond(0, timeNanos).atZone(zone));
    }
}
