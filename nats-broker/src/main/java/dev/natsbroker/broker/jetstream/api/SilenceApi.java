package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Silences the findings of streams and consumers. Called on the control lane. */
record SilenceApi(StreamAdmin admin) {
    static final String OF_STREAM = ApiRequest.OWN_PREFIX + "STREAM.SILENCE.*";
    static final String OF_CONSUMER = ApiRequest.OWN_PREFIX + "CONSUMER.SILENCE.*.*";

    private static final String RESPONSE = "dev.natsbroker.api.v1.silence_response";
    private static final int STREAM = 4;
    private static final int CONSUMER = 5;

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of(OF_STREAM, RESPONSE, this::ofStream).atMetaLeader(),
                ApiEndpoint.of(OF_CONSUMER, RESPONSE, SilenceApi::ofConsumer));
    }

    private CompletionStage<ApiResponse> ofStream(ApiRequest request) {
        return admin.silence(request.account(), request.token(STREAM), request.readStrictly(SilenceRequest.class))
                .thenApply(done -> ApiResponse.success(RESPONSE));
    }

    private static CompletionStage<ApiResponse> ofConsumer(ApiRequest request) {
        SilenceRequest silence = request.readStrictly(SilenceRequest.class);
        String name = request.token(CONSUMER);
        return request.entry(STREAM)
                .submit(consumers -> consumers.silence(name, silence))
                .thenApply(done -> ApiResponse.success(RESPONSE));
    }
}
