package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.store.file.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.RepairRequest;
import dev.natsbroker.broker.jetstream.store.file.StoreRepair;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One try to make a store complete: each other server of the group is asked, in turn, for all that is missing still. Owned by the group's lane.
 */
final class RepairRound {
    private final StoreRepair repair;
    private final long revision;
    private final Deque<String> servers;

    /** The servers that may have what is missing and could not be asked to the end, with the reason. */
    private final Map<String, String> unasked = new TreeMap<>();

    private RepairPart part = RepairPart.DESCRIPTION;
    private long from = 1;

    /** @param servers in the order in which they are asked */
    RepairRound(StoreRepair repair, List<String> servers) {
        this.repair = repair;
        this.revision = repair.revision();
        this.servers = new ArrayDeque<>(servers);
    }

    /** The server to ask now; null at the end of the round. */
    @Nullable
    String server() {
        return servers.peek();
    }

    /** What to ask it; null if it was asked everything, and then it is the next server's turn. */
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

    /** Passes over the present server for now. */
    void skip(String reason) {
        unasked.put(servers.element(), reason);
        next();
    }

    private void next() {
        servers.remove();
        part = RepairPart.DESCRIPTION;
        from = 1;
    }

    /** Whether the round has found or lost anything. Then those who were asked before that have to be asked again. */
    boolean hasChanged() {
        return repair.revision() != revision;
    }

    /** Whom the store waits for; empty if all were asked. */
    String awaited() {
        return unasked.entrySet().stream()
                .map(each -> "server '" + each.getKey() + "', which " + each.getValue())
                .collect(Collectors.joining(", and for "));
    }
}
