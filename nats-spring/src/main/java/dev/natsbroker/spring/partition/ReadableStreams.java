package dev.natsbroker.spring.partition;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells a reader without a listener where its consumer may be pulled now. Calls block. Used by one thread at a time. */
public final class ReadableStreams {
    private final PartitionLookup server;
    private final ReadOrder.Progress progress;
    private @Nullable ReadOrder order;
    private int count;

    public ReadableStreams(Connection connection, JetStreamOptions options, String consumer) {
        this.server = new PartitionLookup(connection, options);
        this.progress = ReadOrder.ofConsumer(connection, options, consumer, true);
    }

    /** The retired stream while it has messages for the consumer, and the partitions that wait for no other. */
    public List<String> of(Partitioning stream) throws IOException, JetStreamApiException {
        ReadOrder current = order == null || count != stream.count() ? new ReadOrder(stream, server, progress) : order;
        order = current;
        count = stream.count();
        List<String> readable = new ArrayList<>();
        for (int number : server.partsOf(stream)) {
            if (number == Partitioning.UNDIVIDED
                    ? !progress.hasFinished(stream.stream(), Long.MAX_VALUE)
                    : current.check(number)) {
                readable.add(stream.streamOf(number));
            }
        }
        return readable;
    }
}
