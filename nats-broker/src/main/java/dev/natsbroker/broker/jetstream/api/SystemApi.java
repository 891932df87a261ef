package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The API in the system account, which has no JetStream of its own. Called on the control lane. */
record SystemApi(StreamAdmin admin) {

    List<ApiEndpoint> endpoints() {
        return List.of(ApiEndpoint.of("ACCOUNT.PURGE.*", "account_purge_response", this::purge)
                .unguarded()
                .atMetaLeader());
    }

    private CompletionStage<ApiResponse> purge(ApiRequest request) {
        return admin.deleteAll(request.token(2))
                .thenApply(done -> ApiResponse.of("account_purge_response")
                        .member("initiated", true)
                        .build());
    }

    /** The response to a request for which the system account has no endpoint. */
    static ApiResponse withoutEndpoint(ApiRequest request) {
        String name = request.name();
        if (name.startsWith("META.") || name.startsWith("SERVER.") || name.startsWith("ACCOUNT.")) {
            return ApiResponse.SILENT;
        }
        return ApiResponse.of(name.equals("INFO") ? "account_info_response" : "system_response")
                .error(JetStreamError.NOT_ENABLED_FOR_ACCOUNT.toError())
                .build();
    }
}
