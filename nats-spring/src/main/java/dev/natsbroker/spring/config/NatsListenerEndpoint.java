package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.NatsListenerContainer;
import java.util.List;
import org.apiguardian.api.API;

/**
 * Model of a listener, defined by an annotation or programmatically. Each kind of listener has its own implementation.
 *
 * @since 0.1.0
 */
public interface NatsListenerEndpoint {
    /** Id of the listener, unique in its registry. */
    String getId();

    /**
     * Creates a stopped container for this listener.
     *
     * @param defaults supplies the settings that the endpoint does not specify
     * @throws IllegalArgumentException if the endpoint's configuration is invalid
     */
    NatsListenerContainer createContainer(NatsListenerContainerFactory defaults);

    /**
     * Describes what this listener receives and sends; empty if that is not part of the application's API.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<ListenerOperation> describe(NatsListenerContainerFactory defaults) {
        return List.of();
    }
}
