package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Map;
import java.util.TreeMap;

/**
 * Silences one kind of finding for a stream or consumer, and leaves the rest of its configuration as it is.
 *
 * @param remove whether to end the silence instead
 */
public record SilenceRequest(String kind, String reason, boolean remove) {
    private static final int REASON_LENGTH_MAX = 512;
    private static final int SILENCES_MAX = 64;

    /** The changed configuration, or an API error. */
    public StreamConfig applyTo(StreamConfig config) {
        return config.toBuilder().metadata(applyTo(config.metadata())).build();
    }

    /** The changed configuration, or an API error. */
    public ConsumerConfig applyTo(ConsumerConfig config) {
        return config.toBuilder().metadata(applyTo(config.metadata())).build();
    }

    private Map<String, String> applyTo(Map<String, String> present) {
        Map<String, String> metadata = new TreeMap<>(present);
        if (remove) {
            metadata.remove(Extensions.SILENCE + kind);
            return metadata;
        }
        require(
                kind.matches("[a-z_]{1,64}"),
                "kind " + Subjects.quote(kind) + " must be that of a finding, such as consumer_no_client");
        require(
                !reason.isBlank() && reason.length() <= REASON_LENGTH_MAX,
                "reason must say why the finding is silenced, in at most " + REASON_LENGTH_MAX + " characters");
        metadata.put(Extensions.SILENCE + kind, reason);
        require(
                Extensions.silencesIn(metadata).size() <= SILENCES_MAX,
                "at most " + SILENCES_MAX + " kinds can be silenced; remove one");
        return metadata;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ApiError(400, JetStreamError.BAD_REQUEST.errCode(), otherwise).toException();
        }
    }
}
