package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts, reports and cancels redrives: one at a time for each stream of dead letters, on its leader. Owned by the control lane. */
final class RedriveApi {
    static final String PREFIX = ApiRequest.OWN_PREFIX + "REDRIVE.";

    private static final int STREAM = 4;

    private final Map<StreamEntry, RedriveTask> latest = new HashMap<>();
    private final ApiContext context;
    private final StreamAdmin admin;

    RedriveApi(ApiContext context, StreamAdmin admin) {
        this.context = context;
        this.admin = admin;
    }

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of(PREFIX + "START.*", RedriveTask.RESPONSE, this::start),
                ApiEndpoint.of(
                        PREFIX + "STATUS.*",
                        RedriveTask.RESPONSE,
                        request -> CompletableFuture.completedFuture(
                                taskOf(request).status())),
                ApiEndpoint.of(
                        PREFIX + "CANCEL.*",
                        RedriveTask.RESPONSE,
                        request -> taskOf(request).cancel()));
    }

    private CompletionStage<ApiResponse> start(ApiRequest request) {
        RedriveRequest wanted = RedriveRequest.of(request);
        StreamEntry stream = request.account().require(request.token(STREAM));
        RedriveTask before = latest.get(stream);
        if (before != null && before.isRunning()) {
            throw RedriveRequest.rejection(
                    409, "one is running for stream " + stream.name() + "; wait for it, or cancel it");
        }
        RedriveTask task = new RedriveTask(context, admin, stream, wanted);
        latest.keySet().removeIf(known -> known.account().find(known.name()) != known);
        latest.put(stream, task);
        return task.start();
    }

    private RedriveTask taskOf(ApiRequest request) {
        RedriveTask task = latest.get(request.account().require(request.token(STREAM)));
        if (task == null) {
            throw RedriveRequest.rejection(
                    404,
                    "none was started for stream " + request.token(STREAM)
                            + " since its last restart or change of leader");
        }
        return task;
    }
}
