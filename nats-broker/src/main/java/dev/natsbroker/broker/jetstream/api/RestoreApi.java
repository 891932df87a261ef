package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamRestore;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts stream restores. Called on the control lane. */
final class RestoreApi {
    private static final int STREAM = 2;

    private final ApiContext context;
    private final ExtensionGuard guard;
    private final StreamAdmin admin;
    private final RestoreMemory memory = new RestoreMemory(HeapPlan.RESTORES.limit());

    RestoreApi(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
        this.context = context;
        this.guard = guard;
        this.admin = admin;
    }

    List<ApiEndpoint> endpoints() {
        return List.of(ApiEndpoint.of("STREAM.RESTORE.*", "stream_restore_response", this::restore)
                .alwaysWith(Map.of("deliver_subject", ""))
                .atMetaLeader());
    }

    private CompletionStage<ApiResponse> restore(ApiRequest request) {
        request.requireBody();
        String name = request.token(STREAM);
        RestoreRequest wanted = request.read(RestoreRequest.class).named(name);
        if (!wanted.config.name().equals(name)) {
            throw JetStreamError.STREAM_MISMATCH.toException();
        }
        if (name.indexOf('/') >= 0 || name.indexOf('\\') >= 0) {
            throw JetStreamError.STREAM_NAME_CONTAINS_PATH_SEPARATORS.toException();
        }
        new DestinationGuard(request).admitRestored(wanted.config, List.of());
        // Now, because the client's server forgets the request before a large archive has shown its consumers.
        CompletableFuture<PublishRights> rights = guard.rightsOf(request);
        return guard.admit(request, wanted.config, () -> rights)
                .thenCompose(admitted -> admin.clusterOfClient(request, wanted.config))
                .thenCompose(cluster -> begin(request, wanted, cluster, rights));
    }

    private CompletionStage<ApiResponse> begin(
            ApiRequest request, RestoreRequest wanted, String cluster, CompletableFuture<PublishRights> rights) {
        JetStreamAccount account = request.account();
        StreamAdmin.Restore admitted = admin.admitRestore(account, wanted.config, cluster, request.leafOrigin());
        StreamRestore restore = account.restores().begin(admitted.config());
        RestoreReceiver receiver = new RestoreReceiver(
                context,
                request,
                restore,
                memory.newShare(request.served().name(), account.heap().budget()),
                wanted.state,
                admitted,
                () -> admitArchived(request, admitted.config(), restore.consumers(), rights));
        ApiResponse response = ApiResponse.of("stream_restore_response")
                .member("deliver_subject", receiver.begin())
                .build();
        return admin.awaitGatewayInterest().thenApply(known -> response);
    }

    private CompletableFuture<Void> admitArchived(
            ApiRequest request,
            StreamConfig stream,
            Map<String, ConsumerArchive> consumers,
            CompletableFuture<PublishRights> rights) {
        new DestinationGuard(request)
                .admitRestored(
                        stream,
                        consumers.values().stream().map(ConsumerArchive::config).toList());
        return guard.admitArchived(request, stream, consumers, rights);
    }

    private record RestoreRequest(StreamConfig config, StreamState state) {

        /** The configuration may leave its name to the subject. */
        RestoreRequest named(String name) {
            return config.name().isEmpty()
                    ? new RestoreRequest(config.toBuilder().name(name).build(), state)
                    : this;
        }
    }
}
