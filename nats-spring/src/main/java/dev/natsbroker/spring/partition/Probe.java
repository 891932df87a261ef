package dev.natsbroker.spring.partition;

import io.nats.client.NUID;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import org.jspecify.annotations.Nullable;

/**
 * An empty message that no stream stores, because it expects a last message id that none has. A stream looks for a duplicate first, so its answer tells
 * whether it has a message.
 */
public final class Probe {
    public static final String NO_SUCH_ID = "probe-" + NUID.nextGlobal();

    private Probe() {}

    public static Headers headers(@Nullable String messageId) {
        Headers headers = new Headers().put(NatsJetStreamConstants.EXPECTED_LAST_MSG_ID_HDR, NO_SUCH_ID);
        return messageId == null ? headers : headers.put(NatsJetStreamConstants.MSG_ID_HDR, messageId);
    }
}
