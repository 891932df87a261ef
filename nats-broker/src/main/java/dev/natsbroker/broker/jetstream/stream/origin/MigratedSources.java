package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.StreamSource;

/** Hands the source positions of a migrated stream to {@link SourcePositions}. */
public final class MigratedSources {

    private MigratedSources() {}

    /** The line of the stream's note that makes {@code source} continue after {@code sequence}. */
    public static String position(StreamSource source, long sequence) {
        return SourceHeader.streamOf(source) + ' ' + sequence + ' ' + SourceHeader.rangeOf(source) + " >";
    }
}
