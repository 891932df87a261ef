package dev.natsbroker.broker.jetstream.store.file;

import java.util.List;

/**
 * What a checkpoint of a stream consists of, beyond what the stream's own files can tell: who keeps this elsewhere notices files that go missing.
 *
 * @param checkpoint the number of the checkpoint
 * @param consumers the numbers of the consumers
 * @param idFiles the names of the files of message ids
 * @param hasNote whether there is a note on the clock
 */
public record Inventory(long checkpoint, List<Integer> consumers, List<String> idFiles, boolean hasNote) {}
