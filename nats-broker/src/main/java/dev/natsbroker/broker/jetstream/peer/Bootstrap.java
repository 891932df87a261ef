package dev.natsbroker.broker.jetstream.peer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Lets servers without a cluster agree on the server that bootstraps it. Each backs the first name that it hears, and stays with that server
 * for as long as the server backs itself. A server bootstraps when it is connected to a majority of the configured servers and all servers
 * that it hears back it. Any two majorities overlap, so two servers never both bootstrap. Owned by the control lane.
 */
public final class Bootstrap {

    /** The quiet period before a bootstrap, so that servers that start together bootstrap together. */
    private static final Duration CALM = Duration.ofMillis(200);
    /** The quiet period if there may be JetStream servers that no route reveals. */
    private static final Duration CALM_IN_DOUBT = Duration.ofSeconds(2);
    /** How long a server waits after a heartbeat of another one with its name. */
    private static final Duration AFTER_NAMESAKE = Duration.ofSeconds(3);

    private final String self;
    private final ClusterClock clusterClock;
    private final RandomGenerator random;
    private String backs;
    private Set<String> backers = Set.of();
    private long calmSince;
    private @Nullable Long namesakeHeardAt;

    /** At first a server backs itself. */
    public Bootstrap(String self, ClusterClock clusterClock, RandomGenerator random) {
        this.self = self;
        this.clusterClock = clusterClock;
        this.random = random;
        this.backs = self;
    }

    /** The server that this one backs for bootstrapping the cluster. */
    public String backs() {
        return backs;
    }

    /** Another server has the name of this one. Both would count the same backers, or join as the same member, so both wait. */
    public void heardNamesake() {
        namesakeHeardAt = clusterClock.nanoTime();
        backers = Set.of();
    }

    /**
     * The cluster to belong to, or null if there is none yet.
     *
     * @param online the online servers, this one included
     */
    public @Nullable BootstrapRecord consider(SortedMap<String, Heartbeat> online, Topology around) {
        if (namesakeHeardAt != null && !clusterClock.hasPassed(AFTER_NAMESAKE, namesakeHeardAt)) {
            return null;
        }
        List<BootstrapRecord> heard = bootstrapRecordsOf(online);
        if (!heard.isEmpty()) {
            return heard.size() == 1 ? heard.get(0) : null;
        }
        if (around.awaitsHub()) {
            return null;
        }
        Heartbeat backed = online.get(backs);
        if (backs.equals(self) || backed == null || !backed.backs().equals(backs)) {
            backs = online.isEmpty() ? self : online.firstKey();
        }
        Set<String> now = isBackedByAll(online, around) ? Set.copyOf(online.keySet()) : Set.of();
        if (!now.equals(backers)) {
            backers = now;
            calmSince = clusterClock.nanoTime();
        }
        boolean isSure = around.otherClusters() == Topology.Gateways.NONE
                && online.size() >= Math.max(around.expected(), around.connected());
        return backers.contains(self)
                        && clusterClock.hasPassed(isSure ? CALM : clusterClock.scaled(CALM_IN_DOUBT), calmSince)
                ? found(online)
                : null;
    }

    /** The clusters that these servers belong to. If there are several, only an operator knows the right one. */
    public static List<BootstrapRecord> bootstrapRecordsOf(Map<String, Heartbeat> online) {
        return online.values().stream()
                .map(Heartbeat::bootstrapRecord)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private boolean isBackedByAll(Map<String, Heartbeat> online, Topology around) {
        return backs.equals(self)
                && around.connected() > around.expected() / 2
                && around.otherClusters() != Topology.Gateways.SOME_MISSING
                && online.keySet().containsAll(around.storing())
                && online.values().stream()
                        .allMatch(heartbeat -> heartbeat.backs().equals(self));
    }

    private BootstrapRecord found(Map<String, Heartbeat> online) {
        Map<String, String> initialMembers = new TreeMap<>();
        online.forEach((name, heartbeat) ->
                initialMembers.put(name, heartbeat.profile().store()));
        return new BootstrapRecord(Long.toHexString(random.nextLong()), initialMembers, self);
    }
}
