package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.PersistMode;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.concurrent.TimeUnit;

/** Validates combinations of stream features, and applies the settings that they imply. */
final class StreamFeatureRules {
    private static final long LEAST_MARKER_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private StreamFeatureRules() {}

    static StreamConfig checked(StreamConfig config, boolean isPedantic) {
        rejectIf(config.denyPurge() && config.allowRollup(), "roll-ups require the purge permission");
        checkCounter(config);
        checkDiscardNewPerSubject(config);
        StreamConfig result = withDeleteMarkers(config, isPedantic);
        result = withSchedules(result, isPedantic);
        checkPersistMode(result);
        return result;
    }

    private static void checkCounter(StreamConfig config) {
        if (config.allowMsgCounter()) {
            rejectIf(config.discard() == DiscardPolicy.NEW, "counter stream cannot use discard new");
            rejectIf(config.allowMsgTtl(), "counter stream cannot use message TTLs");
            rejectIf(config.allowMsgSchedules(), "counter stream cannot use message schedules");
            rejectIf(config.retention() != RetentionPolicy.LIMITS, "counter stream can only use limits retention");
        }
    }

    private static void checkDiscardNewPerSubject(StreamConfig config) {
        if (config.discardNewPerSubject()) {
            rejectIf(
                    config.discard() != DiscardPolicy.NEW,
                    "discard new per subject requires discard new policy to be set");
            rejectIf(config.maxMsgsPerSubject() <= 0, "discard new per subject requires max msgs per subject > 0");
        }
    }

    private static StreamConfig withDeleteMarkers(StreamConfig config, boolean isPedantic) {
        long ttl = config.subjectDeleteMarkerTtlNanos();
        rejectIf(ttl < 0, "subject delete marker TTL must not be negative");
        if (ttl == 0) {
            return config;
        }
        rejectIf(ttl < LEAST_MARKER_TTL_NANOS, "subject delete marker TTL must be at least 1 second");
        rejectIf(
                isPedantic && !config.allowMsgTtl(),
                "subject delete marker cannot be set if message TTLs are disabled");
        rejectIf(isPedantic && !config.allowRollup(), "subject delete marker cannot be set if roll-ups are disabled");
        return withRollup(config).toBuilder().allowMsgTtl(true).build();
    }

    private static StreamConfig withSchedules(StreamConfig config, boolean isPedantic) {
        if (!config.allowMsgSchedules()) {
            return config;
        }
        rejectIf(config.discard() == DiscardPolicy.NEW, "message scheduling cannot use discard new");
        rejectIf(isPedantic && !config.allowRollup(), "message scheduling cannot be set if roll-ups are disabled");
        return withRollup(config);
    }

    private static StreamConfig withRollup(StreamConfig config) {
        return config.allowRollup()
                ? config
                : config.toBuilder().allowRollup(true).denyPurge(false).build();
    }

    private static void checkPersistMode(StreamConfig config) {
        if (config.persistMode() == PersistMode.ASYNC) {
            rejectIf(config.storage() != StorageType.FILE, "async persist mode is only supported on file storage");
            rejectIf(config.numReplicas() > 1, "async persist mode is not supported on replicated streams");
            rejectIf(config.allowAtomic(), "async persist mode is not supported with atomic batch publish");
        }
    }
}
