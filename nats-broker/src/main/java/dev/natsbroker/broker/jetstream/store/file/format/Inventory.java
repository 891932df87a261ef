package dev.natsbroker.broker.jetstream.store.file.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a stream's checkpoint, stored outside the stream's own files so that missing files can be detected.
 *
 * @param checkpoint the number of the checkpoint
 * @param consumers the ids of the consumers, including missing ones
 * @param idFiles the names of the message id files
 * @param hasNote whether there is a note on the clock
 * @param hasProducers whether there is a file of producers
 * @param extent null if written by version 0.2.0
 */
public record Inventory(
        long checkpoint,
        List<Integer> consumers,
        List<String> idFiles,
        boolean hasNote,
        boolean hasProducers,
        @Nullable Extent extent) {
    /**
     * The progress of the stream: enough for a store that is older, or has lost its checkpoint, to follow the log from there.
     *
     * @param position the stream has not changed after this log position
     * @param first no message precedes this sequence
     * @param last the last sequence
     * @param lastTime its timestamp
     * @param nextConsumer the id of the next consumer
     * @param erasedAt no message was erased after this position
     * @param segment the first sequence of the newest segment, 0 if there is none
     * @param generation that segment's generation
     * @param length the valid length of its file
     * @param complete whether nothing was missing
     */
    public record Extent(
            long position,
            long first,
            long last,
            long lastTime,
            int nextConsumer,
            long erasedAt,
            long segment,
            int generation,
            int length,
            boolean complete) {}
}
