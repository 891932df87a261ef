package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.ResumingWatch;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.impl.NatsKeyValueWatchSubscription;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Watches keys, using the client library's watch for as long as the connection lasts. */
final class KeyWatch<T> extends ResumingWatch implements BucketWatch {
    private final KeyValueTemplate template;
    private final String bucketName;
    private final List<String> filters;
    private final List<KeyValueWatchOption> options;
    private final BucketWatcher<T> watcher;
    private final Function<KeyValueEntry, BucketEntry<T>> decoder;
    private final AtomicBoolean current = new AtomicBoolean();

    KeyWatch(
            KeyValueTemplate template,
            String bucketName,
            List<String> filters,
            List<KeyValueWatchOption> options,
            BucketWatcher<T> watcher,
            Function<KeyValueEntry, BucketEntry<T>> decoder) {
        super(options.contains(KeyValueWatchOption.UPDATES_ONLY));
        this.template = template;
        this.bucketName = bucketName;
        this.filters = filters;
        this.options = options;
        this.watcher = watcher;
        this.decoder = decoder;
    }

    @Override
    protected void subscribe() {
        template.<@Nullable Void>call(bucketName, "watch " + filters, bucket -> {
            subscribe(bucket);
            return null;
        });
    }

    private void subscribe(OpenBucket bucket) throws IOException, JetStreamApiException, InterruptedException {
        Generation generation = new Generation(next(bucket.connection()));
        long from = firstSequence(bucket.keyValue()
                .getStatus()
                .getBackingStreamInfo()
                .getStreamState()
                .getLastSequence());
        KeyValueWatchOption[] remaining = options.stream()
                .filter(option -> option != KeyValueWatchOption.UPDATES_ONLY)
                .toArray(KeyValueWatchOption[]::new);
        NatsKeyValueWatchSubscription subscription = bucket.keyValue().watch(filters, generation, from, remaining);
        begun(subscription::unsubscribe);
    }

    @Override
    protected CompletableFuture<Connection> whenConnected() {
        return template.whenConnected();
    }

    @Override
    protected void onInterruption(NatsException reason) {
        watcher.onError(reason);
    }

    private final class Generation implements KeyValueWatcher {
        private final int number;

        Generation(int number) {
            this.number = number;
        }

        @Override
        public void watch(KeyValueEntry entry) {
            KeyWatch.this.deliver(number, entry.getRevision(), () -> tell(entry));
        }

        @Override
        public void endOfData() {
            KeyWatch.this.deliver(number, () -> {
                if (current.compareAndSet(false, true)) {
                    watcher.onCurrent();
                }
            });
        }
    }

    private void tell(KeyValueEntry entry) {
        try {
            watcher.onEntry(decoder.apply(entry));
        } catch (NatsException e) {
            watcher.onError(e);
        } catch (RuntimeException e) {
            watcher.onError(new NatsException(
                    "The watcher of bucket '" + bucketName + "' failed at key '" + entry.getKey() + "', revision "
                            + entry.getRevision() + ": " + e.getMessage(),
                    e));
        }
    }
}
