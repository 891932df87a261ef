package dev.natsbroker.spring.client;

import dev.natsbroker.spring.support.MessageKeys;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * A message for a stream.
 *
 * @param headers null for none; copied, because the caller may change them while the message waits
 * @param isRepeat whether the caller knows that it may have published the message before, so that a duplicate is no surprise
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record StreamMessage(
        String subject, @Nullable Headers headers, byte[] body, Timeouts timeouts, boolean isRepeat) {
    public StreamMessage {
        if (headers != null && headers.isEmpty()) {
            headers = null;
        } else if (headers != null && !headers.isReadOnly()) {
            headers = new Headers(headers, true);
        }
    }

    /** A message that is published for the first time. */
    public StreamMessage(String subject, @Nullable Headers headers, byte[] body, Timeouts timeouts) {
        this(subject, headers, body, timeouts, false);
    }

    /** The bytes of its headers and payload. */
    public int size() {
        return body.length + (headers == null ? 0 : headers.serializedLength());
    }

    /** Its key, as it is on the wire. */
    public @Nullable String key() {
        return headers == null ? null : headers.getFirst(MessageKeys.WIRE_HEADER);
    }

    public @Nullable String id() {
        return headers == null ? null : headers.getFirst(NatsJetStreamConstants.MSG_ID_HDR);
    }

    public boolean hasId() {
        return StringUtils.hasLength(id());
    }

    /** A new leader knows nothing of a batch in progress, so its messages are not sent again. */
    public boolean isOfBatch() {
        return headers != null && headers.containsKey(NatsJetStreamConstants.NATS_BATCH_ID_HDR);
    }
}
