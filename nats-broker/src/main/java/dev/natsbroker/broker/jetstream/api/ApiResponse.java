package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.RawJson;
import org.jspecify.annotations.Nullable;

/**
 * An API response.
 *
 * @param json the whole text; empty for requests that get no answer
 * @param headers a header block, or empty
 * @param isError whether it reports an error
 * @param isAudited whether it is counted and reported in an advisory
 */
record ApiResponse(byte[] json, byte[] headers, boolean isError, boolean isAudited) {
    private static final byte[] NOTHING = {};

    /** No response is sent. */
    static final ApiResponse SILENT = new ApiResponse(NOTHING, NOTHING, false, false);

    /** The prefix of response types. */
    static final String TYPE_PREFIX = "io.nats.jetstream.api.v1.";

    /** Starts a response of this type; nats-server's types are given without their prefix. */
    static Builder of(String type) {
        return new Builder(type);
    }

    /** A response with the members of an object, which may be given as its JSON. */
    static ApiResponse of(String type, Object members) {
        return of(type).inline(members).build();
    }

    /** A response that only reports success. */
    static ApiResponse success(String type) {
        return of(type).member("success", true).build();
    }

    /** A copy with headers. */
    ApiResponse withHeaders(byte[] block) {
        return new ApiResponse(json, block, isError, isAudited);
    }

    /** A copy that is neither counted nor reported in an advisory. */
    ApiResponse unaudited() {
        return new ApiResponse(json, headers, isError, false);
    }

    /** Writes a response, member by member. Not thread-safe. */
    static final class Builder {
        private final JsonObject members = new JsonObject();
        private boolean isError;

        private Builder(String type) {
            members.with("type", type.contains(".") ? type : TYPE_PREFIX + type);
        }

        /** The member {@code error}. */
        Builder error(ApiError error) {
            isError = true;
            return member("error", error);
        }

        /** A member, also if it is null. */
        Builder member(String name, @Nullable Object value) {
            members.with(name, value);
            return this;
        }

        /** A member, unless it is null or empty. */
        Builder optional(String name, @Nullable Object value) {
            members.withNonEmpty(name, value);
            return this;
        }

        /** All members of an object, which may be given as its JSON. */
        Builder inline(Object object) {
            members.inline(object instanceof String json ? new RawJson(json) : object);
            return this;
        }

        /** The response. */
        ApiResponse build() {
            return new ApiResponse(GoJson.compact(members), NOTHING, isError, true);
        }
    }
}
