package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Lists what nats-server only counts: a consumer's pending messages, and one level of a stream's subjects. The endpoints are below {@code $JS.API}, so
 * that existing deny lists cover them. Called on the control lane.
 */
final class ListingApi {

    private static final int STREAM = 2;
    private static final int CONSUMER = 3;

    private final ApiContext context;

    ListingApi(ApiContext context) {
        this.context = context;
    }

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("CONSUMER.PENDING.*.*", PendingPage.RESPONSE, this::pending)
                        .weighing(ApiEndpoint.HEAVY),
                ApiEndpoint.of("STREAM.SUBJECTS.*", SubjectLevel.RESPONSE, this::subjects)
                        .weighing(ApiEndpoint.HEAVY));
    }

    private CompletionStage<ApiResponse> pending(ApiRequest request) {
        ListingRequest.OfPending wanted = ListingRequest.ofPending(request);
        return stream(request)
                .submit(consumers -> {
                    ConsumerEntry consumer = consumers.require(request.token(CONSUMER));
                    return consumers.whenShown(List.of(consumer), PendingPage.of(consumer, wanted));
                })
                .thenApplyAsync(PendingPage::response, context.writer());
    }

    private CompletionStage<ApiResponse> subjects(ApiRequest request) {
        SubjectLevel level = new SubjectLevel(ListingRequest.ofSubjects(request));
        StreamEntry stream = stream(request);
        return stream.submit(consumers -> consumers.stream().operations().subjects(level.filter(), level))
                .thenCompose(visited -> stream.submit(consumers -> consumers.whenShown(level)))
                .thenApplyAsync(SubjectLevel::response, context.writer());
    }

    private static StreamEntry stream(ApiRequest request) {
        return request.account().require(request.token(STREAM));
    }
}
