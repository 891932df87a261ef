package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.producer.Producers;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Support for streams without an explicit replica count. They are created with 3 replicas in a JetStream cluster that can place them, and with
 * 1 otherwise; one that has got 1 for lack of servers gets 3 when they have joined. Any other existing stream keeps its replica count.
 *
 * @since 0.3.0
 */
public final class DefaultReplicas {
    /**
     * The client library has no value for "not set", so a metadata entry marks it. The entry survives any code that passes the configuration
     * on, and is removed before it is sent to the server.
     */
    private static final String MARK = "dev.natsbroker.default-replicas";

    private DefaultReplicas() {}

    /** Returns the configuration with its replica count marked as unset, for a {@link Topology}, a bean, or {@link StreamProvisioning#provision}. */
    public static StreamConfiguration of(StreamConfiguration configuration) {
        Map<String, String> metadata = metadata(configuration);
        metadata.put(MARK, "true");
        return StreamConfiguration.builder(configuration).metadata(metadata).build();
    }

    /**
     * Creates the stream with the default number of replicas, ignoring the configured number.
     *
     * @param options JetStream API prefix or domain, null for the default
     * @throws TopologyException with the code 10008 while required servers are offline
     */
    public static StreamInfo create(
            Connection connection, @Nullable JetStreamOptions options, StreamConfiguration configuration)
            throws IOException, JetStreamApiException {
        JetStreamManagement jetStream = connection.jetStreamManagement(options);
        NatsClock clock = NatsClock.of(Producers.schedulerOf(connection));
        String name = String.valueOf(configuration.getName());
        return ReplicaChoice.on(connection, options, clock).create(name, new ReplicaChoice.Creation<StreamInfo>() {
            @Override
            public StreamInfo with(int replicas) throws IOException, JetStreamApiException {
                return jetStream.addStream(withReplicas(configuration, replicas));
            }

            @Override
            public StreamInfo provisionally() throws IOException, JetStreamApiException {
                StreamInfo created = jetStream.addStream(MissingReplicas.mark(withReplicas(configuration, 1)));
                new MissingReplicas(connection, options, clock, name).addLater();
                return created;
            }
        });
    }

    static boolean appliesTo(StreamConfiguration configuration) {
        return metadata(configuration).containsKey(MARK);
    }

    /** Resolves the declaration against an existing stream, so that an unset replica count is not reported as a difference. */
    static StreamConfiguration resolve(StreamConfiguration declared, StreamConfiguration existing) {
        return appliesTo(declared) ? withReplicas(declared, existing.getReplicas()) : declared;
    }

    private static StreamConfiguration withReplicas(StreamConfiguration configuration, int replicas) {
        Map<String, String> metadata = metadata(configuration);
        metadata.remove(MARK);
        return StreamConfiguration.builder(configuration)
                .metadata(metadata)
                .replicas(replicas)
                .build();
    }

    static Map<String, String> metadata(StreamConfiguration configuration) {
        Map<String, String> metadata = configuration.getMetadata();
        return metadata == null ? new HashMap<>() : new HashMap<>(metadata);
    }
}
