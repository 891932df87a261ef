package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads from a stream once a quorum has confirmed its leader: a partitioned leader does not know at once that there is a new one, which may
 * have later messages. Any confirmation that has begun after a request's arrival will do, so queued requests wait for it together. Called on
 * the control lane.
 *
 * @param admin confirms the leader
 * @param streamToken the index of the stream's name in the request's subject
 * @param read the handler that reads
 */
record LinearizableRead(StreamAdmin admin, int streamToken, ApiHandler read) implements ApiHandler {

    @Override
    public ApiHandler arrived(ApiRequest request) {
        StreamKey stream = request.stream(streamToken);
        CompletableFuture<?> confirmation = admin.confirmLeadership(stream);
        return same ->
                confirmation.thenCompose(confirmed -> admin.leads(stream) ? read.handle(same) : Retries.unavailable());
    }

    @Override
    public CompletionStage<ApiResponse> handle(ApiRequest request) {
        return arrived(request).handle(request);
    }
}
