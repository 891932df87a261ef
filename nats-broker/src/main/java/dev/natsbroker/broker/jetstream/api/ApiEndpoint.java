package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.ApiError;
import java.util.Arrays;

/**
 * One kind of request.
 *
 * @param pattern the subject after {@code $JS.API.}, with wildcards
 * @param type the type of its responses without the prefix
 * @param zeroMembers the members that stand in a response even if it tells an error
 * @param isGuarded whether the required level and the account are checked before all else
 * @param weight how large an answer may be, compared with that to a plain question: the heavier, the fewer are worked on at once
 * @param scope which server of a cluster answers
 * @param handler who answers
 */
record ApiEndpoint(
        String pattern,
        String type,
        String zeroMembers,
        boolean isGuarded,
        int weight,
        Scope scope,
        ApiHandler handler) {

    /** Which server of a cluster answers. */
    enum Scope {
        /** The leader of the stream that the first wildcard names. */
        STREAM,
        /** The meta leader. */
        META,
        /** Every server. */
        SERVER
    }
    /** For lists, and for what tells of many subjects or messages. */
    static final int HEAVY = 64;

    static final int BYTES_OF_UNIT = 4 << 10;

    /** For single messages, and lists of names. */
    static final int MEDIUM = 16;

    /** An ordinary endpoint. */
    static ApiEndpoint of(String pattern, String type, ApiHandler handler) {
        return new ApiEndpoint(pattern, type, "", true, 1, Scope.STREAM, handler);
    }

    /** The same with another handler. */
    ApiEndpoint answeredBy(ApiHandler other) {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, scope, other);
    }

    /** The same, answered by the meta leader of a cluster. */
    ApiEndpoint atMetaLeader() {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, Scope.META, handler);
    }

    /** The same, answered by every server of a cluster. */
    ApiEndpoint atEveryServer() {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, weight, Scope.SERVER, handler);
    }

    /** The stream that a request is about. */
    StreamKey streamOf(ApiRequest request) {
        return request.stream(Arrays.asList(pattern.split("\\.")).indexOf("*"));
    }

    /** Whether it does no harm if two servers carry out the same request. */
    boolean isRepeatable() {
        return isInfo() || pattern.contains(".CREATE.") || pattern.contains(".GET.");
    }

    /** The same with members that are never left out. */
    ApiEndpoint alwaysWith(String members) {
        return new ApiEndpoint(pattern, type, members, isGuarded, weight, scope, handler);
    }

    /** The same whose handler looks at the body, or at nothing, before level and account. */
    ApiEndpoint unguarded() {
        return new ApiEndpoint(pattern, type, zeroMembers, false, weight, scope, handler);
    }

    /** The same with larger answers. */
    ApiEndpoint weighing(int newWeight) {
        return new ApiEndpoint(pattern, type, zeroMembers, isGuarded, newWeight, scope, handler);
    }

    /** The weight of a request: one that asks for information with a body wants details, and a long body takes long to read. */
    int weightOf(ApiRequest request) {
        int length = request.body().length;
        return Math.max(isInfo() && length > 0 ? HEAVY : weight, length / BYTES_OF_UNIT);
    }

    /** Whether it only tells what there is: such requests have a limit of their own. */
    boolean isInfo() {
        return pattern.equals("INFO")
                || pattern.contains(".INFO.")
                || pattern.contains(".NAMES")
                || pattern.contains(".LIST");
    }

    /** The answer to a request that fails. */
    ApiResponse failure(ApiError error) {
        return ApiResponse.of(type).error(error).members(zeroMembers).build();
    }
}
