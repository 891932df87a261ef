package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.ResumingWatch;
import dev.natsbroker.spring.bucket.ValueSizes;
import dev.natsbroker.spring.support.converter.SchemaWait;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Watches keys (ADR-8). */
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
            consume(bucket.target(), this::selection, this::onChange, this::onCurrent);
            return null;
        });
    }

    private ConsumerConfiguration.Builder selection(StreamInfo stream) {
        String prefix =
                OpenBucket.readPrefix(bucketName, stream.getConfiguration().getMirror());
        boolean history = options.contains(KeyValueWatchOption.INCLUDE_HISTORY);
        return ConsumerConfiguration.builder()
                .filterSubjects(filters.stream().map(filter -> prefix + filter).toList())
                .headersOnly(options.contains(KeyValueWatchOption.META_ONLY))
                .deliverPolicy(history ? DeliverPolicy.All : DeliverPolicy.LastPerSubject);
    }

    @Override
    protected @Nullable ValueSizes sizes() {
        OpenBucket open = template.ifOpen(bucketName);
        return open == null ? null : open.sizes();
    }

    @Override
    protected CompletableFuture<Connection> whenConnected() {
        return template.whenConnected();
    }

    @Override
    protected void onInterruption(NatsException reason) {
        watcher.onError(reason);
    }

    private void onChange(Message message) {
        KeyValueEntry entry = new KeyValueEntry(message);
        if (entry.getOperation() == KeyValueOperation.PUT || !options.contains(KeyValueWatchOption.IGNORE_DELETE)) {
            tell(entry);
        }
    }

    private void onCurrent() {
        if (current.compareAndSet(false, true)) {
            watcher.onCurrent();
        }
    }

    private BucketEntry<T> decode(KeyValueEntry entry) {
        try {
            return decoder.apply(entry);
        } catch (RuntimeException e) {
            throw SchemaWait.markIncoming(e);
        }
    }

    private void tell(KeyValueEntry entry) {
        try {
            SchemaWait.run(() -> watcher.onEntry(decode(entry)), () -> !isClosed());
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
