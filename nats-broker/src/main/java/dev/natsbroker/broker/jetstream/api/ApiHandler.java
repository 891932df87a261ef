package dev.natsbroker.broker.jetstream.api;

import java.util.concurrent.CompletionStage;

/** Answers requests of one kind. Called on the control lane; never blocks. */
@FunctionalInterface
interface ApiHandler {
    /**
     * The answer, perhaps later and on another lane. What may be large is written on the control lane: others lie on event loops.
     *
     * @throws dev.natsbroker.broker.jetstream.model.JetStreamException with the error to answer
     * @throws dev.natsbroker.broker.json.GoJsonException if the body is none for this request
     */
    CompletionStage<ApiResponse> handle(ApiRequest request);

    /** A request has reached the server of a cluster that answers it, and may have to wait for its turn. Returns who answers it then. */
    default ApiHandler arrived(ApiRequest request) {
        return this;
    }
}
