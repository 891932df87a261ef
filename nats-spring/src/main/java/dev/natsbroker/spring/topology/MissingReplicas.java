package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/**
 * Gives a stream the {@link DefaultReplicas} that its cluster had too few servers for when it was created. A mark in its metadata tells such a
 * stream from one that is meant to have one replica. Immutable.
 */
final class MissingReplicas {
    private static final Logger log = LoggerFactory.getLogger(MissingReplicas.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);

    private final Connection connection;
    private final @Nullable JetStreamOptions options;
    private final NatsClock clock;
    private final String stream;

    MissingReplicas(Connection connection, @Nullable JetStreamOptions options, NatsClock clock, String stream) {
        this.connection = connection;
        this.options = options;
        this.clock = clock;
        this.stream = stream;
    }

    static StreamConfiguration mark(StreamConfiguration configuration) {
        Map<String, String> metadata = DefaultReplicas.metadata(configuration);
        metadata.put(StarterMetadata.MISSING_REPLICAS.key(), "true");
        return StreamConfiguration.builder(configuration).metadata(metadata).build();
    }

    static boolean isMarked(StreamConfiguration configuration) {
        return configuration.getReplicas() == 1
                && StarterMetadata.MISSING_REPLICAS.isIn(DefaultReplicas.metadata(configuration));
    }

    /** Adds the replicas of an existing stream if that is allowed and possible, and otherwise warns. Blocks. */
    void check(StreamInfo existing, Provision provision) {
        ClusterInfo cluster = existing.getClusterInfo();
        if (isMarked(existing.getConfiguration()) && provision.mayCreate()) {
            if (!add()) {
                log.warn(
                        "Stream '{}' still has 1 replica, and gets {} when its cluster can place them",
                        stream,
                        ReplicaChoice.REPLICAS);
            }
        } else if (existing.getConfiguration().getReplicas() == 1
                && cluster != null
                && StringUtils.hasLength(cluster.getName())) {
            log.warn(
                    "Stream '{}' has 1 replica in a cluster, and is unavailable while its server is; declare {} replicas and start with nats.jetstream.provision=update, or declare 1 if that is intended",
                    stream,
                    ReplicaChoice.REPLICAS);
        }
    }

    /** Tries from time to time, until the connection is closed. */
    void addLater() {
        if (connection.getStatus() != Connection.Status.CLOSED) {
            var unused = clock.schedule(this::add, INTERVAL);
        }
    }

    /** Returns whether nothing is left to do. */
    private boolean add() {
        try {
            var writer = new ConfigurationWriter(
                    connection, JetStreamApi.options(options, JetStreamApi.optionsOf(connection)));
            StreamConfiguration raised =
                    writer.changeStream(stream, MissingReplicas::raised).getConfiguration();
            log.info("Stream '{}' has got {} replicas", stream, raised.getReplicas());
            return true;
        } catch (IOException | JetStreamApiException | IllegalStateException e) {
            log.debug("Stream '{}' cannot get its replicas yet", stream, e);
            boolean isGone = e instanceof JetStreamApiException refusal
                    && refusal.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND;
            if (!isGone) {
                addLater();
            }
            return isGone;
        }
    }

    private static StreamConfiguration raised(StreamInfo info) {
        StreamConfiguration present = info.getConfiguration();
        Map<String, String> metadata = DefaultReplicas.metadata(present);
        metadata.remove(StarterMetadata.MISSING_REPLICAS.key());
        var raised = StreamConfiguration.builder(present).metadata(metadata).replicas(ReplicaChoice.REPLICAS);
        return isMarked(present) ? raised.build() : present;
    }
}
