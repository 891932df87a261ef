package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.topology.Topology;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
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
     * The subjects of all declared streams.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<String> subjects() {
        return List.of();
    }

    /**
     * The streams of a topology.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    static StreamDefinitions of(Topology topology) {
        return new StreamDefinitions() {
            @Override
            public @Nullable StreamConfiguration find(String name) {
                return topology.findStream(name);
            }

            @Override
            public List<String> subjects() {
                return topology.streams().values().stream()
                        .flatMap(stream -> stream.getSubjects().stream())
                        .toList();
            }
        };
    }
}
