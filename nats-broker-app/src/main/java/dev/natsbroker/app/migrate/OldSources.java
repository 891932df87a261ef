package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The sources of an old stream whose origins in the same account are frozen.
 *
 * @param old the old system
 * @param name of the stream
 * @param settings its settings in service
 */
record OldSources(ApiClient old, String name, StreamSettings settings) {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Waits until they have taken all messages; returns their positions, which the stream's remaining messages may not tell. */
    MigrationStep.SetSources awaitPositions() {
        long start = System.nanoTime();
        if (!Polling.until(LIMIT, () -> haveCaughtUp(Polling.since(start)))) {
            throw new MigrationException(
                    "its sources have not caught up in the old system within " + LIMIT.toSeconds() + " s: " + infos());
        }
        List<JsonNode> infos = infos();
        long[] positions = settings.json()
                .path("sources")
                .valueStream()
                .mapToLong(source -> positionOf(source, infos))
                .toArray();
        return new MigrationStep.SetSources(settings.json().toString(), positions);
    }

    /** A lag counts only if the source has heard from its origin since that was frozen. */
    private boolean haveCaughtUp(Duration waited) {
        return settings.is("sealed")
                || infos().stream().allMatch(source -> {
                    long silentNanos = source.path("active").asLong(-1);
                    return source.path("lag").asLong(0) == 0 && silentNanos > 0 && silentNanos < waited.toNanos()
                            || lastOfOrigin(source) < 0;
                });
    }

    private long positionOf(JsonNode source, List<JsonNode> infos) {
        for (JsonNode info : infos) {
            if (info.has("seq") && isSame(source, info)) {
                return info.path("seq").asLong();
            }
        }
        // Before 2.15 there is only the lag, which is 0 even while a full stream rejects the last message.
        return settings.json().path("discard").asString("").equals("new") ? -1 : lastOfOrigin(source);
    }

    private static boolean isSame(JsonNode source, JsonNode info) {
        return Set.of("name", "external", "filter_subject", "subject_transforms").stream()
                .allMatch(member -> source.path(member).equals(info.path(member)));
    }

    /** Negative if the origin is not in this account. */
    private long lastOfOrigin(JsonNode source) {
        try {
            return StreamSettings.isExternal(source)
                    ? -1
                    : old.info(source.path("name").asString(), false).last();
        } catch (MigrationException e) {
            if (e.is(JetStreamError.STREAM_NOT_FOUND)) {
                return -1;
            }
            throw e;
        }
    }

    private List<JsonNode> infos() {
        return List.copyOf(old.info(name, false).json().path("sources").values());
    }
}
