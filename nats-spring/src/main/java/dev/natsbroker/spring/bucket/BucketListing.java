package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Reads all selected messages of a bucket within the {@link BucketBudget}, or fails.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class BucketListing<T> extends ResumingWatch {
    private final SnapshotCollector<T> collector = new SnapshotCollector<>();
    private final BucketTarget target;
    private final ConsumerConfiguration selection;
    private final @Nullable ValueSizes sizes;
    private final Function<Message, T> reader;

    private BucketListing(
            BucketTarget target,
            ConsumerConfiguration selection,
            @Nullable ValueSizes sizes,
            Function<Message, T> reader) {
        super(false);
        this.target = target;
        this.selection = selection;
        this.sizes = sizes;
        this.reader = reader;
    }

    /** Blocks until the last message has arrived. */
    public static <T> List<T> read(
            BucketTarget target,
            ConsumerConfiguration selection,
            @Nullable ValueSizes sizes,
            Function<Message, T> reader)
            throws IOException, InterruptedException {
        try (BucketListing<T> listing = new BucketListing<>(target, selection, sizes, reader)) {
            listing.start();
            ByteTurns windows = BucketBudget.of(target.connection()).windows();
            return listing.collector.await(
                    target.connection().getOptions().getConnectionTimeout(),
                    () -> listing.getInterruption() == null ? windows.answers() : 0);
        }
    }

    @Override
    protected void subscribe() {
        target.call("read the entries", () -> {
            consume(
                    target,
                    stream -> ConsumerConfiguration.builder(selection),
                    message -> collector.add(reader.apply(message)),
                    collector::end);
            return true;
        });
    }

    @Override
    protected @Nullable ValueSizes sizes() {
        return sizes;
    }

    @Override
    protected boolean isBrief() {
        return true;
    }

    /** A listing does not move to another connection. */
    @Override
    protected CompletableFuture<Connection> whenConnected() {
        return new CompletableFuture<>();
    }

    @Override
    protected void onInterruption(NatsException reason) {
        // the collector times out, unless the listing resumes before
    }
}
