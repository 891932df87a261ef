package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.store.file.RepairRequest;
import dev.natsbroker.broker.jetstream.store.file.StoreRepair;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to repair a store: requests everything that is still missing from each other server of the group in turn. Owned by the group's
 * lane.
 */
final class RepairRound {
    private final StoreRepair repair;
    private final long revision;
    private final Deque<String> servers;

    /** Why some servers could not be queried completely. */
    private final Set<String> obstacles = new TreeSet<>();

    private RepairPart part = RepairPart.DESCRIPTION;
    private long from = 1;

    /** @param servers in the order in which they are queried */
    RepairRound(StoreRepair repair, List<String> servers) {
        this.repair = repair;
        this.revision = repair.revision();
        this.servers = new ArrayDeque<>(servers);
    }

    /** The server to query now; null at the end of the round. */
    @Nullable
    String server() {
        return servers.peek();
    }

    /** The next request for the current server; null if there is none left, and then it is the next server's turn. */
    @Nullable
    RepairRequest request(int bytesMax) {
        RepairRequest request = repair.request(part, from, bytesMax);
        if (request == null) {
            next();
        }
        return request;
    }

    void answered(RepairRequest request, long end) {
        part = request.part();
        from = end + 1;
    }

    /** Skips the current server for this round. */
    void skip(String reason) {
        obstacles.add("server '" + servers.element() + "', which " + reason);
        next();
    }

    /** Ends the round because of a local problem. */
    void stop(String awaited) {
        obstacles.add(awaited);
        servers.clear();
    }

    private void next() {
        servers.remove();
        part = RepairPart.DESCRIPTION;
        from = 1;
    }

    /** Whether the round has found or lost anything. If so, the servers queried earlier must be queried again. */
    boolean hasChanged() {
        return repair.revision() != revision;
    }

    /** What the store waits for; empty if all servers were queried. */
    String awaited() {
        return String.join(", and for ", obstacles);
    }
}
