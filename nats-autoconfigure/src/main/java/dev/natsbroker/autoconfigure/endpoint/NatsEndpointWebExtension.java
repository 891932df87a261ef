package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.listener.ListenerSnapshot;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * Responds with 404 for an unknown listener. Without this extension, a write operation without a result would yield 204.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@EndpointWebExtension(endpoint = NatsEndpoint.class)
public final class NatsEndpointWebExtension {
    private final NatsEndpoint endpoint;

    /** Creates an extension that delegates to {@code endpoint}. */
    public NatsEndpointWebExtension(NatsEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** See {@link NatsEndpoint#control(String, String)}. */
    public WebEndpointResponse<ListenerSnapshot> control(String id, String action) {
        return control(id, action, null);
    }

    /**
     * See {@link NatsEndpoint#control(String, String, String)}.
     *
     * @since 0.5.0
     */
    @WriteOperation
    public WebEndpointResponse<ListenerSnapshot> control(@Selector String id, String action, @Nullable String from) {
        ListenerSnapshot listener = endpoint.control(id, action, from);
        return listener == null
                ? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND)
                : new WebEndpointResponse<>(listener);
    }
}
