package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;

/** Validates updates of a stream. An update replaces the whole configuration: omitted settings revert to their defaults. */
public final class StreamUpdateRules {
    private static final String CAN_NOT = "stream configuration update can not ";

    private StreamUpdateRules() {}

    /**
     * Validates an update request before the stream is looked up.
     *
     * @param nameInSubject the stream's token in the subject of the request
     */
    public static void checkRequest(
            StreamConfig request, String nameInSubject, boolean isPedantic, StreamLookup streams, ServerLimits limits) {
        StreamConfigRules.checked(request, isPedantic, streams, limits);
        rejectIf(!request.name().equals(nameInSubject), JetStreamError.STREAM_MISMATCH);
    }

    /**
     * The configuration after the update: checked, with its defaults and the API level that it needs.
     *
     * @param old the current configuration
     * @param isPedantic whether to reject values that would otherwise be corrected
     */
    public static StreamConfig forUpdate(
            StreamConfig old, StreamConfig request, boolean isPedantic, StreamLookup streams, ServerLimits limits) {
        StreamConfig config = StreamConfigRules.checked(request, isPedantic, streams, limits);
        rejectIf(!config.name().equals(old.name()), "stream configuration name must match original");
        rejectIf(config.numReplicas() > 1 && !limits.isClustered(), JetStreamError.STREAM_REPLICAS_NOT_SUPPORTED);
        rejectIf(config.storage() != old.storage(), CAN_NOT + "change storage type");
        MigrationRules.checkUpdate(old, request);
        checkRetention(old, config);
        rejectIf(old.sealed() && !config.sealed(), CAN_NOT + "unseal a sealed stream");
        rejectIf(old.denyDelete() && !config.denyDelete(), CAN_NOT + "cancel deny message deletes");
        rejectIf(old.denyPurge() && !config.denyPurge(), CAN_NOT + "cancel deny purge");
        rejectIf(
                config.mirror() != null && !config.mirror().equals(old.mirror()) && !MigrationMark.isOn(old),
                JetStreamError.STREAM_MIRROR_NOT_UPDATABLE);
        checkFeatures(old, config);
        return ApiLevel.stored(config.inForce());
    }

    private static void checkRetention(StreamConfig old, StreamConfig config) {
        boolean isWorkQueue = config.retention() == RetentionPolicy.WORK_QUEUE;
        boolean wasWorkQueue = old.retention() == RetentionPolicy.WORK_QUEUE;
        rejectIf(isWorkQueue != wasWorkQueue, CAN_NOT + "change retention policy to/from workqueue");
    }

    private static void checkFeatures(StreamConfig old, StreamConfig config) {
        rejectIf(old.allowMsgTtl() && !config.allowMsgTtl(), "message TTL status can not be disabled");
        rejectIf(old.allowMsgCounter() != config.allowMsgCounter(), CAN_NOT + "change message counter setting");
        rejectIf(old.allowMsgSchedules() && !config.allowMsgSchedules(), "message schedules can not be disabled");
        rejectIf(old.persistMode() != config.persistMode(), CAN_NOT + "change persist mode");
    }
}
