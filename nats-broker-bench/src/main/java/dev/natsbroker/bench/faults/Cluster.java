package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The servers of a round, and their network. Owned by the main thread. */
record Cluster(Network network, List<Server> servers) {

    static Cluster start(Plan plan, Path launcher, Path folder) throws IOException {
        Network network = Network.make(plan.servers());
        List<Server> servers = new ArrayList<>();
        for (int host = 1; host <= plan.servers(); host++) {
            // The script has given this process a private /run.
            Volume volume =
                    Volume.make(Path.of("/run/disks/s" + host), folder.resolve("s" + host + ".ext4"), plan.diskBytes());
            servers.add(new Server(host, network, volume, launcher, folder));
        }
        for (Server server : servers) {
            server.start();
        }
        return new Cluster(network, servers);
    }

    List<String> names() {
        return servers.stream().map(Server::name).toList();
    }

    Server named(String name) {
        return servers.get(names().indexOf(name));
    }

    boolean canLosePower() {
        return servers.stream().allMatch(server -> server.volume().image() != null);
    }

    void awaitHealthy() {
        Patience.await("healthy servers", () -> {
            servers.forEach(Server::requireRunning);
            for (Server server : servers) {
                server.page("/healthz");
            }
            return true;
        });
    }

    /** The sum of {@link Server#countLogged} over all servers. */
    long countLogged(String words) throws IOException {
        long count = 0;
        for (Server server : servers) {
            count += server.countLogged(words);
        }
        return count;
    }

    /** Saves the state of the servers next to their logs. */
    void keepEvidence() {
        for (Server server : servers) {
            try {
                Files.writeString(server.file("raftz"), server.page("/raftz?acc=APP"));
                Files.writeString(server.file("jsz"), server.page("/jsz?consumers=true"));
            } catch (IOException e) {
                Progress.say(server + " does not tell its state: " + e.getMessage());
            }
        }
    }
}
