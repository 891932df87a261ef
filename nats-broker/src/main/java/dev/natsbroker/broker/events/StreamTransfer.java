package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.JsonObject;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot or restore started or completed.
 *
 * @param step the kind of event
 * @param stream the stream
 * @param state the state of the stream, when a snapshot begins
 * @param start the start time, set on completion
 * @param end the end time, set on completion
 * @param bytes the bytes received, set on completion of a restore
 * @param client the requester
 * @param error the error, or null
 */
public record StreamTransfer(
        Step step,
        String stream,
        @Nullable Object state,
        @Nullable Instant start,
        @Nullable Instant end,
        long bytes,
        ClientInfo client,
        @Nullable String error)
        implements Advisory {
    /** The kinds of events. */
    public enum Step {
        SNAPSHOT_CREATE,
        SNAPSHOT_COMPLETE,
        RESTORE_CREATE,
        RESTORE_COMPLETE
    }

    /** A snapshot begins. */
    public static StreamTransfer snapshotBegins(String stream, Object state, ClientInfo client) {
        return new StreamTransfer(Step.SNAPSHOT_CREATE, stream, state, null, null, 0, client, null);
    }

    /** A snapshot ends. */
    public static StreamTransfer snapshotEnds(
            String stream, Instant start, Instant end, ClientInfo client, @Nullable String error) {
        return new StreamTransfer(Step.SNAPSHOT_COMPLETE, stream, null, start, end, 0, client, error);
    }

    /** A restore begins. */
    public static StreamTransfer restoreBegins(String stream, ClientInfo client) {
        return new StreamTransfer(Step.RESTORE_CREATE, stream, null, null, null, 0, client, null);
    }

    /** A restore ends. */
    public static StreamTransfer restoreEnds(String stream, Instant start, Instant end, long bytes, ClientInfo client) {
        return new StreamTransfer(Step.RESTORE_COMPLETE, stream, null, start, end, bytes, client, null);
    }

    @Override
    public String subject() {
        return PREFIX + "STREAM." + step.name() + '.' + stream;
    }

    @Override
    public String type() {
        return TYPE_PREFIX + step.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Object members() {
        return new JsonObject()
                .with("stream", stream)
                .withNonNull("state", state)
                .withNonNull("start", start)
                .withNonNull("end", end)
                .withNonNull("bytes", step == Step.RESTORE_COMPLETE ? bytes : null)
                .with("client", client)
                .withNonNull("error", error);
    }
}
