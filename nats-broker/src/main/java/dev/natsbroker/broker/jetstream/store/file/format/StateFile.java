package dev.natsbroker.broker.jetstream.store.file.format;

import java.nio.file.Path;

/** The content of a file in a stream's consumer directory: one consumer, or a pack of them. */
public sealed interface StateFile permits ConsumerFile, ConsumerPack {
    /** Its path among the files of a stream. */
    Path path(StreamFiles files);

    /** Its bytes, as a {@link FileFrame}. */
    byte[] encode(long asset);
}
