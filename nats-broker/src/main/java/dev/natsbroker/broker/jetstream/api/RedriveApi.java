package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.redrive.RedriveSelection;
import dev.natsbroker.broker.jetstream.redrive.RedriveStatus;
import dev.natsbroker.broker.jetstream.redrive.Redrives;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Starts, reports and cancels the redrive of a stream, on its leader. Called on the control lane. */
final class RedriveApi {
    static final String PREFIX = ApiRequest.OWN_PREFIX + "REDRIVE.";

    private static final String RESPONSE = "dev.natsbroker.api.v1.redrive_response";
    private static final int STREAM = 4;

    private final ApiContext context;
    private final ExtensionGuard guard;

    RedriveApi(ApiContext context, ExtensionGuard guard) {
        this.context = context;
        this.guard = guard;
    }

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of(PREFIX + "START.*", RESPONSE, this::start),
                ApiEndpoint.of(PREFIX + "STATUS.*", RESPONSE, request -> ask(request, Redrives::status)),
                ApiEndpoint.of(PREFIX + "CANCEL.*", RESPONSE, request -> ask(request, Redrives::cancel)));
    }

    private CompletionStage<ApiResponse> start(ApiRequest request) {
        RedriveSelection selection = RedriveRequest.read(request);
        return guard.admit(request, selection)
                .thenCompose(admitted -> ask(request, redrives -> redrives.start(selection)));
    }

    private CompletableFuture<ApiResponse> ask(
            ApiRequest request, Function<Redrives, CompletableFuture<RedriveStatus>> operation) {
        return request.account()
                .require(request.token(STREAM))
                .submit(consumers -> operation.apply(consumers.redrives()))
                .thenApplyAsync(RedriveApi::responseOf, context.lane());
    }

    private static ApiResponse responseOf(RedriveStatus status) {
        return ApiResponse.of(RESPONSE)
                .member("state", status.state())
                .member("redriven", status.redriven())
                .member("skipped", status.skipped())
                .member("remaining", status.remaining())
                .member("unacknowledged", status.unacknowledged())
                .optional("reason", status.reason())
                .build();
    }
}
