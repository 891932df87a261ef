package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.Map;
import java.util.TreeMap;

/** Ensures that a migration can write only to a stream that was created for it, and that nothing else does. */
final class MigrationRules {

    private MigrationRules() {}

    /** Rejects a copy that forbids removals, or that would produce messages by itself. */
    static StreamConfig checked(StreamConfig request) {
        StreamConfig config = withoutCompletedMark(request);
        boolean isProtected = config.sealed() || config.denyDelete() || config.denyPurge();
        boolean produces = config.mirror() != null
                || !config.sources().isEmpty()
                || config.republish() != null
                || config.allowMsgSchedules()
                || config.subjectDeleteMarkerTtlNanos() > 0;
        rejectIf(
                MigrationMark.isOn(config) && (isProtected || produces),
                "a stream with the metadata key " + MigrationMark.KEY + " can not be sealed, deny deletes or purges,"
                        + " or have a mirror, sources, republishing, schedules or delete markers");
        return config;
    }

    /** An application's create-or-update must not activate an incomplete copy, and an ordinary stream never becomes a copy. */
    static void checkUpdate(StreamConfig old, StreamConfig request) {
        rejectIf(MigrationMark.isOn(old) && !MigrationMark.isOn(request), MigrationMark.IN_PROGRESS);
        rejectIf(
                !MigrationMark.isOn(old) && MigrationMark.isOn(withoutCompletedMark(request)),
                "stream configuration update can not add the metadata key " + MigrationMark.KEY);
    }

    private static StreamConfig withoutCompletedMark(StreamConfig request) {
        if (!MigrationMark.COMPLETE.equals(request.metadata().get(MigrationMark.KEY))) {
            return request;
        }
        Map<String, String> rest = new TreeMap<>(request.metadata());
        rest.remove(MigrationMark.KEY);
        return request.toBuilder().metadata(rest).build();
    }
}
