package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads from a stream once a majority has confirmed its leader: one that is cut off does not know at once that there is another one, which may
 * have later messages. Any confirmation that has begun after a request's arrival will do, so that requests wait for it together, and not each in
 * its turn. Called on the control lane.
 *
 * @param node this server
 * @param single the endpoint of a single server
 */
record LinearizableRead(ClusterNode node, ApiEndpoint single) implements ApiHandler {
    @Override
    public ApiHandler arrived(ApiRequest request) {
        ClusterMember member = ClusterEndpoints.memberOf(node);
        StreamKey key = single.streamOf(request);
        CompletableFuture<Boolean> confirmation = Retries.guarded(() -> member.queries()
                .confirmLead(member.meta().catalog().require(key).key()));
        return same -> confirmation.thenCompose(
                confirmed -> member.queries().runsHere(key) ? single.handler().handle(same) : Retries.unavailable());
    }

    @Override
    public CompletionStage<ApiResponse> handle(ApiRequest request) {
        return arrived(request).handle(request);
    }
}
