package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ServerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/**
 * Determines whether a new stream can have three replicas by requesting them: an ordinary account cannot query how many servers have
 * JetStream, and limits and tags also affect placement. Immutable.
 *
 * @param mayBeClustered false if JetStream is known to run on a standalone server
 * @param knownServers number of server addresses known to the client
 * @param pause time between two attempts while a server may be joining
 */
record ReplicaChoice(boolean mayBeClustered, int knownServers, Duration pause, NatsClock clock) {
    private static final Logger log = LoggerFactory.getLogger(ReplicaChoice.class);

    static final int REPLICAS = 3;
    private static final int JOIN_ATTEMPTS = 12;
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** Error codes for account limits, insufficient cluster resources, memory or storage, and a missing R3 tier. */
    private static final Set<Integer> NO_RESOURCES = Set.of(
            ErrorCodes.ACCOUNT_RESOURCES_EXCEEDED,
            ErrorCodes.INSUFFICIENT_RESOURCES,
            ErrorCodes.MEMORY_EXCEEDED,
            ErrorCodes.STORAGE_EXCEEDED,
            ErrorCodes.NO_LIMITS);

    /** The request that creates the stream. */
    interface Creation<T> {
        T with(int replicas) throws IOException, JetStreamApiException;

        /** With one replica, until the cluster has enough servers. */
        default T provisionally() throws IOException, JetStreamApiException {
            return with(1);
        }
    }

    static ReplicaChoice on(Connection connection, @Nullable JetStreamOptions options, NatsClock clock) {
        ServerInfo server = connection.getServerInfo();
        // A leaf node forwards requests to its hub if it has no JetStream, or if they name another domain.
        boolean isLocal = server.isJetStreamAvailable() && (options == null || options.isDefaultPrefix());
        int known = Math.max(
                server.getConnectURLs().size(),
                connection.getOptions().getServers().size());
        return new ReplicaChoice(!isLocal || StringUtils.hasLength(server.getCluster()), known, PAUSE, clock);
    }

    /** Failures unrelated to the replica count, such as those during an election, propagate to the caller. */
    <T> T create(String stream, Creation<T> creation) throws IOException, JetStreamApiException {
        if (!mayBeClustered) {
            return creation.with(1);
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return creation.with(REPLICAS);
            } catch (JetStreamApiException refusal) {
                if (attempt == JOIN_ATTEMPTS || !mayBeJoining(refusal)) {
                    return createSingle(stream, creation, refusal);
                }
                awaitServer();
            }
        }
    }

    /** A server that has never joined is not "offline", so only the known addresses distinguish a forming cluster from a two-server cluster. */
    private boolean mayBeJoining(JetStreamApiException refusal) {
        return refusal.getApiErrorCode() == ErrorCodes.NO_PEERS && knownServers >= REPLICAS && !isOffline(refusal);
    }

    private static boolean isOffline(JetStreamApiException refusal) {
        return refusal.getApiErrorCode() == ErrorCodes.NO_PEERS
                && refusal.getErrorDescription().contains("peer offline");
    }

    private void awaitServer() throws IOException {
        try {
            clock.sleep(pause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for a third server", e);
        }
    }

    private static <T> T createSingle(String stream, Creation<T> creation, JetStreamApiException refusal)
            throws IOException, JetStreamApiException {
        int code = refusal.getApiErrorCode();
        if (isOffline(refusal)) {
            throw offline(stream, refusal);
        }
        if (code == ErrorCodes.REPLICAS_NOT_SUPPORTED) {
            return creation.with(1);
        }
        if (code != ErrorCodes.NO_PEERS && !NO_RESOURCES.contains(code)) {
            throw refusal;
        }
        T created = code == ErrorCodes.NO_PEERS ? creation.provisionally() : creation.with(1);
        log.warn(
                "Stream '{}' has 1 replica and is unavailable while its server is: {} were rejected with \"{}\" (err_code {}); {}",
                stream,
                REPLICAS,
                refusal.getErrorDescription(),
                code,
                code == ErrorCodes.NO_PEERS
                        ? "it gets them when enough servers have joined"
                        : "raise them when that is possible (nats stream edit " + stream + " --replicas " + REPLICAS
                                + ")");
        return created;
    }

    /** Uses the code for a temporarily unavailable cluster, on which callers retry. */
    private static TopologyException offline(String stream, JetStreamApiException refusal) {
        return new TopologyException(
                "Stream '" + stream + "' cannot get " + REPLICAS + " replicas while servers are offline: "
                        + refusal.getErrorDescription() + " (err_code " + ErrorCodes.NO_PEERS
                        + "); start them, or declare it with a number of replicas",
                "stream '" + stream + "'",
                List.of(),
                ErrorCodes.CLUSTER_NOT_AVAILABLE,
                refusal);
    }
}
