package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A pair of consumer and stream sequences. Immutable.
 *
 * @param consumerSeq the consumer sequence, which counts deliveries
 * @param streamSeq the stream sequence
 * @param lastActive when it last advanced
 */
public record SequenceInfo(
        @Unsigned long consumerSeq,
        @Unsigned long streamSeq,
        @OmitEmpty @Nullable Instant lastActive) {}
