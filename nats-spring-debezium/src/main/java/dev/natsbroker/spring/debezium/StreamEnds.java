package dev.natsbroker.spring.debezium;

import io.nats.client.api.PublishAck;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last sequence that each stream has given a change. A stream that gives one out again has lost changes; limits, a purge or a move never cause that. Used
 * by the engine's thread.
 */
final class StreamEnds {
    private final String source;
    private final Map<String, Long> reached;

    /** Before the current batch, whose acknowledgements come in any order. */
    private Map<String, Long> settled;

    private @Nullable String rewound;

    StreamEnds(String source, Map<String, Long> saved) {
        this.source = source;
        this.reached = new HashMap<>(saved);
        this.settled = saved;
    }

    void note(PublishAck ack) {
        if (!ack.isDuplicate() && ack.getSeqno() <= settled.getOrDefault(ack.getStream(), 0L)) {
            rewound = ack.getStream();
        }
        reached.merge(ack.getStream(), ack.getSeqno(), Math::max);
    }

    /**
     * Ends a batch, and returns what to save.
     *
     * @throws LostPositionException if a stream has gone back
     */
    Map<String, Long> settle() {
        if (rewound != null) {
            throw new LostPositionException(describeLoss(source, rewound));
        }
        settled = Map.copyOf(reached);
        return settled;
    }

    static String describeLoss(String source, String stream) {
        return "Stream '" + stream + "' has lost changes that it had stored: it was created again, or restored. "
                + StateStore.howToGoOn(source);
    }
}
