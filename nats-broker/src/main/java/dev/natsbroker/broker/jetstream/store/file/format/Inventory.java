package dev.natsbroker.broker.jetstream.store.file.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a checkpoint of a stream consists of, beyond what the stream's own files can tell: who keeps this elsewhere notices files that go missing.
 *
 * @param checkpoint the number of the checkpoint
 * @param consumers the numbers of the consumers, also of those that are missing
 * @param idFiles the names of the files of message ids
 * @param hasNote whether there is a note on the clock
 * @param extent null if version 0.2.0 has written it
 */
public record Inventory(
        long checkpoint,
        List<Integer> consumers,
        List<String> idFiles,
        boolean hasNote,
        @Nullable Extent extent) {
    /**
     * How far the stream had come: enough for a store that is older, or has lost its checkpoint, to follow the log from there.
     *
     * @param position the stream has not changed after this position of the log
     * @param first no message lies before this sequence
     * @param last the last sequence
     * @param lastTime its time
     * @param nextConsumer the number that the next consumer gets
     * @param erasedAt no message was erased after this position
     * @param segment the first sequence of the newest segment, 0 if there is none
     * @param generation the generation of that
     * @param length up to where its file counts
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
