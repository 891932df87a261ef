package dev.natsbroker.spring.partition;

import io.nats.client.NUID;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import org.jspecify.annotations.Nullable;

/**
 * A message that no stream stores, because it expects a last message id that none has. A stream looks for a duplicate first, so its answer tells
 * whether it has a message.
 *
 * <p>It also has an invalid roll-up, for which a cluster of nats-server refuses it before it is replicated. Version 2.15.1 checks the id only afterwards,
 * takes the mismatch for a write error, and leaves the stream without a leader.
 */
public final class Probe {
    private static final String NO_SUCH_ID = "probe-" + NUID.nextGlobal();

    private Probe() {}

    public static Headers headers(@Nullable String messageId) {
        return from(messageId == null ? null : new Headers().put(NatsJetStreamConstants.MSG_ID_HDR, messageId));
    }

    /** The headers of a probe for a message with these. */
    public static Headers from(@Nullable Headers original) {
        return new Headers(original)
                .put(NatsJetStreamConstants.EXPECTED_LAST_MSG_ID_HDR, NO_SUCH_ID)
                .put(NatsJetStreamConstants.ROLLUP_HDR, "probe");
    }
}
