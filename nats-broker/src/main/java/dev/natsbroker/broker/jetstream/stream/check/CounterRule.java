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
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Counters (ADR-49): a message to a counter stream carries an increment in {@code Nats-Incr}, and the stream stores the subject's new total,
 * with arbitrary precision. Owned by the lane.
 */
final class CounterRule {
    private static final PublishHeader[] INCOMPATIBLE = {
        PublishHeader.ROLLUP,
        PublishHeader.EXPECTED_STREAM,
        PublishHeader.EXPECTED_LAST_MSG_ID,
        PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT,
        PublishHeader.EXPECTED_LAST_SEQUENCE,
        PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE
    };

    /** A stored total. */
    private record Value(String val) {}

    private final StreamContext context;
    private final StoredMessage last = new StoredMessage();

    CounterRule(StreamContext context) {
        this.context = context;
    }

    /** Checks that {@code Nats-Incr}, if present, is well-formed and allowed in this stream. */
    @Nullable
    ApiError shape(IncomingMessage incoming, StreamConfig config) {
        PublishHeaders headers = incoming.headers();
        if (!headers.hasValue(PublishHeader.INCREMENT)) {
            return null;
        }
        if (!isInteger(headers.text(PublishHeader.INCREMENT))) {
            return JetStreamError.MESSAGE_INCR_INVALID.toError();
        }
        if (incoming.isSourced()) {
            return null;
        }
        if (!config.allowMsgCounter()) {
            return JetStreamError.MESSAGE_INCR_DISABLED.toError();
        }
        if (incoming.message().payloadLength > 0) {
            return JetStreamError.MESSAGE_INCR_PAYLOAD.toError();
        }
        for (PublishHeader header : INCOMPATIBLE) {
            if (headers.hasValue(header)) {
                return JetStreamError.MESSAGE_INCR_INVALID.toError();
            }
        }
        return null;
    }

    /** Replaces the message's payload by the new total. */
    @Nullable
    ApiError apply(IncomingMessage incoming) {
        if (!incoming.headers().hasValue(PublishHeader.INCREMENT)) {
            return JetStreamError.MESSAGE_INCR_MISSING.toError();
        }
        BigInteger total = BigInteger.ZERO;
        String sources = "";
        NewMessage message = incoming.message();
        ReadableStore store = context.store();
        if (store.readLast(message.subject, message.subjectOffset, message.subjectLength, last)) {
            BigInteger stored = total(last.buffer(), last.payloadOffset(), last.payloadLength());
            if (stored == null) {
                return JetStreamError.MESSAGE_COUNTER_BROKEN.toError();
            }
            total = stored;
            sources = sourcesOf(last);
        }
        BigInteger increment = new BigInteger(incoming.headers().text(PublishHeader.INCREMENT));
        if (incoming.headers().hasValue(PublishHeader.STREAM_SOURCE)) {
            CounterSources known = CounterSources.parse(sources);
            BigInteger sourced = total(message.payload, message.payloadOffset, message.payloadLength);
            if (known == null || sourced == null) {
                return JetStreamError.MESSAGE_COUNTER_BROKEN.toError();
            }
            increment = known.put(incoming.headers().text(PublishHeader.STREAM_SOURCE), message, sourced);
            incoming.rewrite(incoming.edit().replace(PublishHeader.INCREMENT.headerName(), increment.toString()));
            sources = known.toString();
        }
        store(incoming, total.add(increment), sources);
        return message.headersLength + (long) message.payloadLength
                        > context.host().maxPayload()
                ? JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.toError()
                : null;
    }

    private static void store(IncomingMessage incoming, BigInteger total, String sources) {
        String text = total.toString();
        byte[] payload = ("{\"val\":\"" + text + "\"}").getBytes(StandardCharsets.US_ASCII);
        incoming.message().payload(payload, 0, payload.length);
        incoming.counterTotal(text);
        if (!sources.isEmpty()) {
            incoming.rewrite(incoming.edit().replace(PublishHeader.COUNTER_SOURCES.headerName(), sources));
        } else if (incoming.claims(PublishHeader.COUNTER_SOURCES)) {
            // The next sourced message would be counted from the publisher's figures.
            incoming.rewrite(incoming.edit().remove(PublishHeader.COUNTER_SOURCES.guard()));
        }
    }

    private static String sourcesOf(StoredMessage message) {
        PublishHeaders headers = new PublishHeaders();
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        return headers.text(PublishHeader.COUNTER_SOURCES);
    }

    /** The total in a stored payload, or null if it is malformed. */
    static @Nullable BigInteger total(byte[] payload, int offset, int length) {
        if (length == 0) {
            return null;
        }
        String text;
        try {
            text = GoJson.read(Arrays.copyOfRange(payload, offset, offset + length), Value.class).val;
        } catch (GoJsonException e) {
            return null;
        }
        if (text.isEmpty()) {
            return BigInteger.ZERO;
        }
        return isInteger(text) ? new BigInteger(text) : null;
    }

    private static boolean isInteger(String text) {
        int start = text.startsWith("+") || text.startsWith("-") ? 1 : 0;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return text.length() > start;
    }
}
