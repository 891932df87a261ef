package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.asyncapi.AsyncApiCustomizer;
import dev.natsbroker.spring.asyncapi.AsyncApiGenerator;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Actuator endpoint that describes the application's messages as an AsyncAPI 3 document: {@code GET /actuator/asyncapi}.
 *
 * @since 0.4.0
 */
@Endpoint(id = "asyncapi")
public final class AsyncApiEndpoint {

    private static final TypeReference<Map<String, Object>> MAP = new TypeReference<>() {};

    private final AsyncApiGenerator generator;
    private final String title;
    private final String version;
    private final List<AsyncApiCustomizer> customizers;

    /**
     * Creates an endpoint for the application with this name and version.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public AsyncApiEndpoint(
            AsyncApiGenerator generator, String title, String version, List<AsyncApiCustomizer> customizers) {
        this.generator = generator;
        this.title = title;
        this.version = version;
        this.customizers = List.copyOf(customizers);
    }

    /** The document for the listeners that are registered now. */
    @ReadOperation
    public Map<String, Object> asyncApi() {
        ObjectNode document = generator.generate(title, version);
        customizers.forEach(customizer -> customizer.customize(document));
        // As an OperationResponseBody it is written by the actuator's mapper, which the application's settings do not
        // change.
        return OperationResponseBody.of(JsonMapper.shared().treeToValue(document, MAP));
    }
}
