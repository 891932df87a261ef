package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.refusal.RefusalCause;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a system request: data, an error, or only the identity of the server that executed it.
 *
 * @param data null where the response has no such member
 * @param code like a status of HTTP; 0 without an error
 * @param error why there is no data; empty without an error
 */
record SystemResponse(@Nullable Object data, int code, String error) {
    private static final int BAD_REQUEST = 400;
    private static final int FAILED = 500;

    /** The request was executed. */
    static final SystemResponse DONE = new SystemResponse(null, 0, "");

    static SystemResponse of(Object data) {
        return new SystemResponse(data, 0, "");
    }

    /** The request itself is wrong. */
    static SystemResponse badRequest(String why) {
        return new SystemResponse(null, BAD_REQUEST, why);
    }

    /** A command cannot be executed. */
    static SystemResponse refused(String why) {
        return new SystemResponse(null, FAILED, why);
    }

    /** There is no such page. */
    static SystemResponse noData(String why) {
        return new SystemResponse(RawJson.NULL, FAILED, why);
    }

    /** The complete response of {@code server}. */
    byte[] encode(ServerIdentity server) {
        if (code != 0) {
            server.countError(code == BAD_REQUEST ? RefusalCause.REQUEST_FAILED : RefusalCause.REQUEST_DECLINED, error);
        }
        return GoJson.compact(new JsonObject()
                .with("server", server)
                .withNonNull("data", data)
                .withNonNull("error", code == 0 ? null : Map.of("code", code, "description", error)));
    }
}
