package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ErrorCauses;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import org.jspecify.annotations.Nullable;

/**
 * An API response.
 *
 * @param json the whole text; empty for requests that get no answer
 * @param headers a header block, or empty
 * @param error the error that it reports, or null
 * @param isAudited whether it is counted and reported in an advisory
 */
record ApiResponse(byte[] json, byte[] headers, @Nullable ApiError error, boolean isAudited) {
    private static final byte[] NOTHING = {};

    /** No response is sent. */
    static final ApiResponse SILENT = new ApiResponse(NOTHING, NOTHING, null, false);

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

    /** Sends it, and counts its error. This is the only way to do so. */
    void sendFor(ApiRequest request, ApiAccount account, byte[] reply, ServerLog log) {
        if (error != null) {
            RefusalCause cause = ErrorCauses.ofRequest(error);
            log.refused(
                    cause == RefusalCause.REQUEST_LIMIT ? Level.WARN : Level.DEBUG,
                    request.refusal(cause, "is refused: " + error));
        }
        if (reply.length > 0) {
            account.publish(reply, headers, json);
        }
    }

    /** A copy with headers. */
    ApiResponse withHeaders(byte[] block) {
        return new ApiResponse(json, block, error, isAudited);
    }

    /** A copy that is neither counted nor reported in an advisory. */
    ApiResponse unaudited() {
        return new ApiResponse(json, headers, error, false);
    }

    /** Writes a response, member by member. Not thread-safe. */
    static final class Builder {
        private final JsonObject members = new JsonObject();
        private @Nullable ApiError error;

        private Builder(String type) {
            members.with("type", type.contains(".") ? type : TYPE_PREFIX + type);
        }

        /** The member {@code error}. */
        Builder error(ApiError reported) {
            error = reported;
            return member("error", reported);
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
            return new ApiResponse(GoJson.compact(members), NOTHING, error, true);
        }
    }
}
