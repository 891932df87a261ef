package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.topology.Topology;
import io.nats.client.api.StreamConfiguration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Streams that the application declares, so that a listener may create the one it needs.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface StreamDefinitions {
    /** No stream is declared. */
    StreamDefinitions NONE = name -> null;

    /** The declared stream of this name; null if the application declares none. */
    @Nullable
    StreamConfiguration find(String name);

    /**
     * The streams of a topology.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    static StreamDefinitions of(Topology topology) {
        return topology::findStream;
    }
}
