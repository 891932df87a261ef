package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends snapshots of streams. Called on the control lane. */
final class SnapshotApi {
    private static final int STREAM = 2;

    private final ApiContext context;
    private final SnapshotTurns turns = new SnapshotTurns();

    SnapshotApi(ApiContext context) {
        this.context = context;
    }

    List<ApiEndpoint> endpoints() {
        return List.of(ApiEndpoint.of("STREAM.SNAPSHOT.*", "stream_snapshot_response", this::snapshot));
    }

    private CompletionStage<ApiResponse> snapshot(ApiRequest request) {
        request.requireBody();
        SnapshotRequest wanted = request.read(SnapshotRequest.class);
        StreamEntry entry = request.entry(STREAM);
        if (!Subjects.isValid(wanted.deliverSubject) || !Subjects.isLiteral(wanted.deliverSubject)) {
            throw JetStreamError.SNAPSHOT_DELIVER_SUBJECT_INVALID.toException();
        }
        new DestinationGuard(request).admitDeliverSubject(wanted.deliverSubject);
        String account = request.served().name();
        return turns.await(account)
                .thenCompose(mine -> entry.ask(consumers -> new SnapshotSender.Source(consumers, !wanted.noConsumers)))
                .whenCompleteAsync(
                        (source, failure) -> {
                            if (failure != null) {
                                turns.ended(account);
                            }
                        },
                        context.lane())
                .thenApply(source -> {
                    SnapshotSender sender =
                            new SnapshotSender(context, request, entry, wanted, source, () -> turns.ended(account));
                    // The second hop orders the start after the response.
                    context.lane().execute(() -> context.lane().execute(sender::begin));
                    return ApiResponse.of("stream_snapshot_response")
                            .member("config", source.config)
                            .member("state", source.state)
                            .build();
                });
    }

    /**
     * The body of a snapshot request.
     *
     * @param jsck without effect: every record is checked when it is read
     */
    record SnapshotRequest(String deliverSubject, boolean noConsumers, long chunkSize, long windowSize, boolean jsck) {

        private static final int CHUNK = 128 << 10;
        private static final int CHUNK_MAX = 1 << 20;
        private static final int WINDOW = 8 << 20;
        private static final int WINDOW_MAX = 32 << 20;
        private static final int LEAST = 1 << 10;

        int chunkBytes() {
            return clamped(chunkSize, CHUNK, CHUNK_MAX);
        }

        /** The maximum bytes in flight. */
        int windowBytes() {
            return clamped(windowSize, WINDOW, WINDOW_MAX);
        }

        private static int clamped(long wanted, int otherwise, int max) {
            return wanted == 0 ? otherwise : (int) Math.max(LEAST, Math.min(max, wanted));
        }
    }
}
