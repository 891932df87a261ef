package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.ApiError;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * An endpoint of the JetStream API.
 *
 * @param pattern the subject after {@code $JS.API.}, with wildcards
 * @param type the type of its responses without the prefix
 * @param zeroMembers the JSON members that even an error response has
 * @param isGuarded whether the required level and the account are checked before all else
 * @param weight the size of a response relative to a simple one: the heavier, the fewer requests are processed concurrently
 * @param scope which server of a cluster responds
 * @param handler handles the requests
 */
record ApiEndpoint(
        String pattern, String type, Object zeroMembers, boolean isGuarded, int weight, Scope scope, Handler handler) {
    /** Which server of a cluster responds. */
    enum Scope {
        /** The leader of the stream that the first wildcard names. */
        STREAM,
        /** The meta leader. */
        META,
        /** Every server. */
        SERVER
    }
    /** For lists, and responses that cover many subjects or messages. */
    static final int HEAVY = 64;

    static final int BYTES_OF_UNIT = 4 << 10;

    /** For single messages, and lists of names. */
    static final int MEDIUM = 16;

    /** An ordinary endpoint. */
    static ApiEndpoint of(String pattern, String type, Handler handler) {
        return new ApiEndpoint(pattern, type, Map.of(), true, 1, Scope.STREAM, handler);
    }

    /** A copy with another handler. */
    ApiEndpoint answeredBy(Handler other) {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, scope, other);
    }

    /** A copy that the meta leader of a cluster handles. */
    ApiEndpoint atMetaLeader() {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, Scope.META, handler);
    }

    /** A copy that every server of a cluster handles. */
    ApiEndpoint atEveryServer() {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, Scope.SERVER, handler);
    }

    /** The stream that a request is about. */
    StreamKey streamOf(ApiRequest request) {
        return request.stream(Arrays.asList(pattern.split("\\.")).indexOf("*"));
    }

    /** Whether the request is idempotent, so that two servers may both execute it. */
    boolean isRepeatable() {
        return isInfo() || pattern.contains(".CREATE.") || pattern.contains(".GET.");
    }

    /** A copy whose responses always have these members. */
    ApiEndpoint alwaysWith(Object members) {
        return new ApiEndpoint(pattern, type, members, isGuarded, weight, scope, handler);
    }

    /** A copy that does not check the API level and the account before its handler runs. */
    ApiEndpoint unguarded() {
        return new ApiEndpoint(pattern, type, zeroMembers, false, weight, scope, handler);
    }

    /** A copy with another weight, for larger responses. */
    ApiEndpoint weighing(int newWeight) {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, newWeight, scope, handler);
    }

    /** The weight of a request: an info request with a body asks for details, and a long body is slow to parse. */
    int weightOf(ApiRequest request) {
        int length = request.body().length;
        return Math.max(isInfo() && length > 0 ? HEAVY : weight, length / BYTES_OF_UNIT);
    }

    /** Whether this is an info request; these have a separate limit. */
    boolean isInfo() {
        return pattern.equals("INFO")
                || pattern.contains(".INFO.")
                || pattern.contains(".NAMES")
                || pattern.contains(".LIST");
    }

    /** The error response. */
    ApiResponse failure(ApiError error) {
        return ApiResponse.of(type).error(error).inline(zeroMembers).build();
    }

    /** Handles the requests of one endpoint. Called on the control lane; never blocks. */
    @FunctionalInterface
    interface Handler {
        /**
         * Returns the response, which may complete later and on another lane. Potentially large responses are serialized on the control lane,
         * because the other lanes run on event loops.
         *
         * @throws dev.natsbroker.broker.jetstream.model.JetStreamException with the error for the response
         * @throws dev.natsbroker.broker.json.GoJsonException if the body is invalid for this request
         */
        CompletionStage<ApiResponse> handle(ApiRequest request);

        /** Called when a request reaches the responsible server of a cluster, before it is queued. Returns the handler that will process it. */
        default Handler arrived(ApiRequest request) {
            return this;
        }
    }
}
