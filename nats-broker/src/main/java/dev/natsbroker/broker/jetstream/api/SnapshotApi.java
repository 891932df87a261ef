package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends snapshots of streams. Called on the control lane. */
final class SnapshotApi {
    private static final int STREAM = 2;

    /** Each running snapshot buffers some megabytes of the stream, and its receiver a window of them. */
    private static final int RUNNING_MAX = 8;

    private static final int WAITING_MAX = 32;

    private final ApiContext context;
    private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private int running;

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
        return turn().thenCompose(
                        mine -> entry.ask(consumers -> new SnapshotSender.Source(consumers, !wanted.noConsumers)))
                .whenCompleteAsync(
                        (source, failure) -> {
                            if (failure != null) {
                                ended();
                            }
                        },
                        context.lane())
                .thenApply(source -> {
                    SnapshotSender sender = new SnapshotSender(context, request, entry, wanted, source, this::ended);
                    // The second hop orders the start after the response.
                    context.lane().execute(() -> context.lane().execute(sender::begin));
                    return ApiResponse.of("stream_snapshot_response")
                            .member("config", source.config)
                            .member("state", source.state)
                            .build();
                });
    }

    /** Completes when another snapshot may start. */
    private CompletableFuture<Boolean> turn() {
        if (waiting.size() == WAITING_MAX) {
            throw JetStreamError.INSUFFICIENT_RESOURCES.toException();
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(turn);
        beginNext();
        return turn;
    }

    private void ended() {
        running--;
        beginNext();
    }

    private void beginNext() {
        while (running < RUNNING_MAX && !waiting.isEmpty()) {
            running++;
            waiting.remove().complete(true);
        }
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
