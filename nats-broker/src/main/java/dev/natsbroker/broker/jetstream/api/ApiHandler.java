package dev.natsbroker.broker.jetstream.api;

import java.util.concurrent.CompletionStage;

/** Handles the requests of one endpoint. Called on the control lane; never blocks. */
@FunctionalInterface
interface ApiHandler {
    /**
     * Returns the response, which may complete later and on another lane. Potentially large responses are serialized on the control lane,
     * because the other lanes run on event loops.
     *
     * @throws dev.natsbroker.broker.jetstream.model.JetStreamException with the error for the response
     * @throws dev.natsbroker.broker.json.GoJsonException if the body is invalid for this request
     */
    CompletionStage<ApiResponse> handle(ApiRequest request);

    /** Called when a request reaches the responsible server of a cluster, before it is queued. Returns the handler that will process it. */
    default ApiHandler arrived(ApiRequest request) {
        return this;
    }
}
