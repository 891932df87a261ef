package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.schedule.ScheduleChecks;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the counter increments of a batch by tracking the totals message by message. Owned by the lane. */
public final class CounterTotals {
    /** <code>{"val":""}</code>. */
    private static final int PAYLOAD_FRAME = 10;

    private final StreamContext context;
    private final CounterRule rule;
    private final Map<String, BigInteger> totals = new HashMap<>();
    private final StoredMessage last = new StoredMessage();

    public CounterTotals(StreamContext context) {
        this.context = context;
        this.rule = new CounterRule(context);
    }

    public void clear() {
        totals.clear();
    }

    @Nullable
    public ApiError shape(IncomingMessage incoming, StreamConfig config) {
        return rule.shape(incoming, config);
    }

    /** Stores the message's total instead of its payload, after the check. */
    @Nullable
    public ApiError apply(IncomingMessage incoming) {
        return rule.apply(incoming);
    }

    /** Why the message cannot be counted, or null. */
    @Nullable
    public ApiError add(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        if (!headers.hasValue(PublishHeader.INCREMENT)) {
            return JetStreamError.MESSAGE_INCR_MISSING.toError();
        }
        NewMessage message = incoming.message();
        String subject = ScheduleChecks.key(message.subject, message.subjectOffset, message.subjectLength);
        BigInteger total = totals.get(subject);
        if (total == null) {
            total = stored(message);
        }
        if (total == null) {
            return JetStreamError.MESSAGE_COUNTER_BROKEN.toError();
        }
        total = total.add(new BigInteger(headers.text(PublishHeader.INCREMENT)));
        totals.put(subject, total);
        long max = context.host().maxPayload();
        if (config.maxMsgSize() >= 0) {
            max = Math.min(max, config.maxMsgSize());
        }
        return message.headersLength + (long) PAYLOAD_FRAME + total.toString().length() > max
                ? JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.toError()
                : null;
    }

    private @Nullable BigInteger stored(NewMessage message) {
        ReadableStore store = context.store();
        return store.readLast(message.subject, message.subjectOffset, message.subjectLength, last)
                ? CounterRule.total(last.buffer(), last.payloadOffset(), last.payloadLength())
                : BigInteger.ZERO;
    }
}
