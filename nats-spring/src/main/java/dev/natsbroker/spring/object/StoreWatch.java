package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketTarget;
import dev.natsbroker.spring.bucket.ResumingWatch;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreWatchOption;
import io.nats.client.support.NatsObjectStoreUtil;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches the objects of a store. Callbacks may fail, and may close the watch.
 *
 * <p>Design note: the client library's own watch cannot start at a given sequence, so this class reads the object metadata messages (ADR-20)
 * itself.
 */
final class StoreWatch extends ResumingWatch implements ObjectWatch {
    private static final Logger log = OneLineLogger.of(StoreWatch.class);

    private final ObjectStoreTemplate template;
    private final String bucket;
    private final List<ObjectStoreWatchOption> options;
    private final Consumer<ObjectInfo> watcher;

    StoreWatch(
            ObjectStoreTemplate template,
            String bucket,
            List<ObjectStoreWatchOption> options,
            Consumer<ObjectInfo> watcher) {
        super(options.contains(ObjectStoreWatchOption.UPDATES_ONLY));
        this.template = template;
        this.bucket = bucket;
        this.options = options;
        this.watcher = watcher;
    }

    @Override
    protected void subscribe() {
        BucketTarget target = template.target(bucket);
        target.<@Nullable Void>call("watch objects", () -> {
            consume(target, stream -> selection(), this::tell, () -> {});
            return null;
        });
    }

    private ConsumerConfiguration.Builder selection() {
        boolean history = options.contains(ObjectStoreWatchOption.INCLUDE_HISTORY);
        return ConsumerConfiguration.builder()
                .filterSubject(NatsObjectStoreUtil.toMetaStreamSubject(bucket))
                .deliverPolicy(history ? DeliverPolicy.All : DeliverPolicy.LastPerSubject);
    }

    private void tell(Message message) {
        try {
            ObjectInfo info = new ObjectInfo(message);
            if (!info.isDeleted() || !options.contains(ObjectStoreWatchOption.IGNORE_DELETE)) {
                watcher.accept(info);
            }
        } catch (RuntimeException e) {
            log.error("The watcher of object store '{}' failed at '{}'", bucket, message.getSubject(), e);
        }
    }

    @Override
    protected CompletableFuture<Connection> whenConnected() {
        return template.whenConnected();
    }

    @Override
    protected void onInterruption(NatsException reason) {
        log.warn(
                "The watch of object store '{}' was interrupted and is trying to resume: {}",
                bucket,
                reason.getMessage());
    }
}
