package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Administrative operations on a stream of the round. */
record ManagedStream(Client client, String name, int replicas) {

    /** Creates the stream. {@code settings} are additional fields of its configuration. */
    static ManagedStream create(Client client, String name, int replicas, String settings) {
        Patience.retry(
                "stream " + name,
                () -> client.call(
                        "STREAM.CREATE." + name,
                        "{'name':'" + name + "','num_replicas':" + replicas + "," + settings + "}"));
        return new ManagedStream(client, name, replicas);
    }

    JsonNode info() throws IOException {
        return client.call("STREAM.INFO." + name, "");
    }

    String group() {
        return Patience.retry("the group of " + name, () -> {
            String group = info().path("cluster").path("raft_group").asString("");
            if (group.isEmpty()) {
                throw new IOException("it has none");
            }
            return group;
        });
    }

    String leader() throws IOException {
        String leader = info().path("cluster").path("leader").asString("");
        if (leader.isEmpty()) {
            throw new IOException(name + " has no leader");
        }
        return leader;
    }

    /** Waits until the stream has its full number of current replicas, all on these servers, and returns their servers. */
    List<String> awaitWhole(List<String> servers) {
        return Patience.retry("all replicas of " + name, () -> {
            JsonNode cluster = info().path("cluster");
            List<String> holders =
                    new ArrayList<>(List.of(cluster.path("leader").asString("")));
            cluster.path("replicas")
                    .forEach(peer -> holders.add(
                            peer.path("current").asBoolean(false)
                                    ? peer.path("name").asString()
                                    : ""));
            if (holders.size() != replicas || !servers.containsAll(holders)) {
                throw new IOException("it has " + cluster);
            }
            return holders;
        });
    }

    /** Makes a server the leader, so that it serves reads from its own replica, and reads. Retries if it has lost leadership meanwhile. */
    <T> T readFrom(String server, Patience.Attempt<T> read) {
        return Patience.retry(name + " as " + server + " has it", () -> {
            if (!leader().equals(server)) {
                client.call("STREAM.LEADER.STEPDOWN." + name, "{'placement':{'preferred':'" + server + "'}}");
                requireLeader(server);
            }
            T result = read.run();
            requireLeader(server);
            return result;
        });
    }

    private void requireLeader(String server) throws IOException {
        String leader = leader();
        if (!leader.equals(server)) {
            throw new IOException(leader + " leads");
        }
    }
}
