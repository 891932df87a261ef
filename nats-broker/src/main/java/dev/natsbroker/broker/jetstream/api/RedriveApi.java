package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.redrive.RedriveSelection;
import dev.natsbroker.broker.jetstream.redrive.RedriveStatus;
import dev.natsbroker.broker.jetstream.redrive.Redrives;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Starts, reports and cancels the redrive of a stream, on its leader. Called on the control lane. */
record RedriveApi(ApiContext context, ExtensionGuard guard) {
    static final String PREFIX = ApiRequest.OWN_PREFIX + "REDRIVE.";

    private static final String RESPONSE = "dev.natsbroker.api.v1.redrive_response";
    private static final int STREAM = 4;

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
        return request.entry(STREAM)
                .submit(consumers -> operation.apply(consumers.redrives()))
                .thenApplyAsync(status -> ApiResponse.of(RESPONSE, status), context.lane());
    }

    /** Selects the dead letters of a redrive. 0 or empty means no restriction. */
    record RedriveRequest(String filter, long from, long to, long rate, String unverified) {
        static final String UNVERIFIED = "unverified";

        /** Rejects unknown fields, since a misspelled filter would select everything. */
        static RedriveSelection read(ApiRequest request) {
            RedriveRequest read = request.readStrictly(RedriveRequest.class);
            requireSubject("filter", read.filter);
            requireSubject(UNVERIFIED, read.unverified);
            if (read.from < 0 || read.rate < 0 || read.to != 0 && read.to < read.from) {
                throw Redrives.rejection(400, "from, to and rate must not be negative, and to must not be below from");
            }
            return new RedriveSelection(
                    read.filter.isEmpty() ? ">" : read.filter,
                    Math.max(1, read.from),
                    read.to == 0 ? Long.MAX_VALUE : read.to,
                    read.rate,
                    read.unverified);
        }

        private static void requireSubject(String field, String value) {
            if (!value.isEmpty() && !Subjects.isValid(value)) {
                throw Redrives.rejection(400, field + ' ' + Subjects.quote(value) + " is not a valid subject");
            }
        }
    }
}
