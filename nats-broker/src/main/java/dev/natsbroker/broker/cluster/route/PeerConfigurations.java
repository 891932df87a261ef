package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain SharedConfiguration digests} of the servers of a cluster. They go only to servers that have authenticated, and that say in
 * their INFO that they run the same release: another one may have other options. Changed by the loop of {@link Routes}; any thread may read.
 */
public final class PeerConfigurations {
    /** In each INFO: the release whose digests the server can compare. */
    public static final String RELEASE_FIELD = "jvm_compares";

    private static final String DIGESTS_FIELD = "jvm_digests";

    /**
     * A part of this server's configuration that differs from that of others.
     *
     * @param servers those with another one, sorted
     * @param since when a server has last joined, left or changed its configuration
     */
    public record Difference(String part, List<String> servers, Moment since) {}

    private record Peer(String name, Map<String, String> digests) {}

    private final BrokerClock clock;
    private final Map<String, Peer> byId = new ConcurrentHashMap<>();
    private volatile Map<String, String> own = Map.of();
    private volatile Moment changed;

    PeerConfigurations(BrokerClock clock) {
        this.clock = clock;
        this.changed = Moment.now(clock);
    }

    /** Sets this server's digests, and returns whether they have changed. */
    boolean use(Map<String, String> digests) {
        boolean isNew = !digests.equals(own);
        if (isNew) {
            changed = Moment.now(clock);
            own = digests;
        }
        return isNew;
    }

    /** This server's INFO with its digests; null if the other server cannot compare them. Any thread. */
    @Nullable
    PeerHandshake infoFor(PeerHandshake other, PeerHandshake info) {
        String release = info.text(RELEASE_FIELD);
        return release.isEmpty() || !release.equals(other.text(RELEASE_FIELD))
                ? null
                : info.with(
                        DIGESTS_FIELD,
                        own.entrySet().stream()
                                .map(each -> each.getKey() + '=' + each.getValue())
                                .toList());
    }

    void heard(PeerHandshake said) {
        if (said.is("ldm")) {
            left(said.serverId()); // it may be the next one of a rolling restart
            return;
        }
        Map<String, String> digests = new HashMap<>();
        for (String entry : said.texts(DIGESTS_FIELD)) {
            int mark = entry.indexOf('=');
            digests.put(entry.substring(0, Math.max(0, mark)), entry.substring(mark + 1));
        }
        Peer peer = new Peer(said.serverName(), digests);
        if (!digests.isEmpty() && !peer.equals(byId.get(said.serverId()))) {
            changed = Moment.now(clock);
            byId.put(said.serverId(), peer);
        }
    }

    void left(String serverId) {
        if (byId.remove(serverId) != null) {
            changed = Moment.now(clock);
        }
    }

    /** The parts in which this server does not agree with a majority. The servers of a majority leave the report to the others. */
    List<Difference> differences() {
        List<Difference> found = new ArrayList<>();
        own.forEach((part, digest) -> {
            List<Peer> compared = byId.values().stream()
                    .filter(peer -> peer.digests.containsKey(part))
                    .toList();
            List<String> others = compared.stream()
                    .filter(peer -> !digest.equals(peer.digests.get(part)))
                    .map(Peer::name)
                    .sorted()
                    .toList();
            if (2 * others.size() > compared.size()) {
                found.add(new Difference(part, others, changed));
            }
        });
        return found;
    }
}
