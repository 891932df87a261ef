package dev.natsbroker.spring.listener.kv;

import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.api.KeyValueWatchOption;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a key-value listener.
 *
 * @param bucket name of the bucket
 * @param keys key patterns, which may contain wildcards and placeholders
 * @param watch options of the watch
 * @param errorHandler handler for failures; null logs them
 * @param startupFailurePolicy what happens when the bucket cannot be watched
 * @param retryInterval interval between attempts to watch
 * @param autoStartup whether to start with the application context
 * @param shutdownTimeout maximum time to wait for a running handler when the listener stops
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record KeyValueListenerOptions(
        String bucket,
        List<SubjectPattern> keys,
        List<KeyValueWatchOption> watch,
        @Nullable NatsListenerErrorHandler errorHandler,
        StartupFailurePolicy startupFailurePolicy,
        Duration retryInterval,
        boolean autoStartup,
        Duration shutdownTimeout) {
    /** Validates that the settings are consistent. */
    public KeyValueListenerOptions {
        keys = List.copyOf(keys);
        watch = List.copyOf(watch);
        if (bucket.isBlank() || keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "A listener on a bucket needs its name and at least one pattern of keys");
        }
        if (watch.contains(KeyValueWatchOption.UPDATES_ONLY) && watch.contains(KeyValueWatchOption.INCLUDE_HISTORY)) {
            throw new IllegalArgumentException("A listener on bucket '" + bucket
                    + "' requests both updates only and the history: choose one of updatesOnly and history");
        }
    }
}
