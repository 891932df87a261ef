package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.util.Collection;
import java.util.List;

/** A request that names a server, by its name or its id. */
interface PeerRequest {

    record Remove(String peer, String peerId) implements PeerRequest {

        @Override
        public String server() {
            return peerId.isEmpty() ? peer : peerId;
        }
    }

    /**
     * @param domain without effect: all servers that share their streams have the same
     * @param tags required of the servers that the stream moves to
     */
    record Move(String server, String cluster, String domain, List<String> tags) implements PeerRequest {

        /** Whether the requested server may be in this cluster. */
        boolean allowsCluster(String name) {
            return cluster.isEmpty() || cluster.equals(name);
        }
    }

    /** Empty for none. */
    String server();

    default boolean namesServer() {
        return !server().isEmpty();
    }

    /** The requested server among {@code names}; fails with {@code otherwise} if there is none. */
    default String serverAmong(Collection<String> names, JetStreamError otherwise) {
        return names.stream()
                .filter(name -> name.equals(server()) || ShortHash.of(name).equals(server()))
                .findFirst()
                .orElseThrow(otherwise::toException);
    }
}
