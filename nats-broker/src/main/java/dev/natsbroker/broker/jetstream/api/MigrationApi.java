package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.engine.MigrationTarget;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Receives the {@linkplain MigrationStep steps} of a migration. They are restore requests with a header, not a subject of their own, so that they
 * need exactly the permission to restore the stream, and reach it through the same domains and imports. Called on the control lane.
 */
final class MigrationApi {

    private static final int STREAM = 2;
    private static final Pattern PART = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final ApiEndpoint ENDPOINT =
            ApiEndpoint.of("STREAM.RESTORE.*", MigrationStep.RESPONSE, MigrationApi::take);

    private MigrationApi() {}

    /** The endpoint for a step of a migration; for any other request, the one of its subject. */
    static ApiEndpoint select(ApiEndpoint ofSubject, ApiRequest request) {
        boolean isStep = ofSubject.pattern().equals(ENDPOINT.pattern()) && request.header(MigrationStep.HEADER) != null;
        return isStep ? ENDPOINT : ofSubject;
    }

    private static CompletionStage<ApiResponse> take(ApiRequest request) {
        Matcher part = PART.matcher(String.valueOf(request.header(MigrationStep.HEADER)));
        if (!part.matches()) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
        int offset = Integer.parseInt(part.group(1));
        int total = Integer.parseInt(part.group(2));
        JetStreamAccount account = request.account();
        return account.require(request.token(STREAM)).submit(consumers -> {
            consumers.requireThere();
            CompletableFuture<Boolean> applied = total == 0
                    ? CompletableFuture.completedFuture(true)
                    : new MigrationTarget(account, consumers).take(request.body(), offset, total);
            return applied.thenCompose(isDone ->
                    consumers.whenAllDurable(response(consumers.stream().store(), isDone)));
        });
    }

    /** Not audited, because the advisory would repeat the messages. */
    private static ApiResponse response(StreamStore store, boolean isDone) {
        return ApiResponse.of(MigrationStep.RESPONSE)
                .member("done", isDone)
                .member("original", StreamNote.of(store).original())
                .member("messages", store.messages())
                .member("first_seq", store.firstSequence())
                .member("last_seq", store.lastSequence())
                .build()
                .unaudited();
    }
}
