package dev.natsbroker.broker.vitals;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often the links to other servers break. Thread-safe.
 *
 * <p>A closed connection does not say whether the network or the other server has ended it. So a loss counts when the same process is connected
 * again: one that has restarted has a new id. The connections to one server that break together count once.
 */
public final class LinkLosses {
    /** A link flaps if it is lost this often within {@link #PERIOD}. */
    private static final int FLAPS = 3;

    private static final Duration PERIOD = Duration.ofMinutes(15);

    /** Flapping has ended when the link has held for as long as its last losses were apart, and at least for this long. */
    private static final Duration CALM_MIN = Duration.ofMinutes(1);

    /** Servers that dial each other close their duplicate connections within this time. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    /** The route that replaces a duplicate is on its way already, whereas a lost one is dialed after a second. */
    private static final Duration REPLACING = Duration.ofMillis(500);

    private static final int DISCONNECTED_MAX = 1024;

    /** The kinds of links. */
    public enum Kind {
        ROUTE,
        GATEWAY,
        LEAFNODE;

        /** Its name in pages and meters. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A link that was lost lately.
     *
     * @param count how often, since both servers run
     * @param ago the time since the last loss
     * @param reason why the connection was closed then
     */
    public record Lost(Kind kind, String server, long count, Duration ago, String reason, boolean isFlapping) {}

    private record Key(Kind kind, String serverId, String name) {}

    private record Loss(long at, String reason, boolean mayBeDuplicate) {}

    private static final class History {
        private final Deque<Loss> last = new ArrayDeque<>(FLAPS);
        private int connections;
        private long count;
        private @Nullable Loss unconfirmed;
    }

    private final Object lock = new Object();
    private final Map<Key, History> links = new HashMap<>();

    /** Oldest first. */
    private final Set<Key> disconnected = new LinkedHashSet<>();

    private final Map<Kind, Long> totals = new ConcurrentHashMap<>();

    /** Records a connection whose handshake is complete. Times are readings of one monotonic clock. */
    public Established established(Kind kind, String serverId, String name, long now) {
        Key key = new Key(kind, serverId, name);
        synchronized (lock) {
            History history = links.computeIfAbsent(key, first -> new History());
            disconnected.remove(key);
            history.connections++;
            confirmLoss(kind, history, now);
            return new Established(key, history, now);
        }
    }

    private void confirmLoss(Kind kind, History history, long now) {
        Loss loss = history.unconfirmed;
        history.unconfirmed = null;
        if (loss != null && !(loss.mayBeDuplicate && now - loss.at < REPLACING.toNanos())) {
            if (history.last.size() == FLAPS) {
                history.last.removeFirst();
            }
            history.last.addLast(loss);
            history.count++;
            totals.merge(kind, 1L, Long::sum);
        }
    }

    private void noteDisconnected(Key key) {
        disconnected.add(key);
        if (disconnected.size() > DISCONNECTED_MAX) {
            Key oldest = disconnected.iterator().next();
            disconnected.remove(oldest);
            links.remove(oldest);
        }
    }

    /** The losses since the start. */
    public long total(Kind kind) {
        return totals.getOrDefault(kind, 0L);
    }

    /** The links that were lost lately, the most often lost first. */
    public List<Lost> recent(long now) {
        synchronized (lock) {
            return links.entrySet().stream()
                    .filter(link -> link.getValue().count > 0)
                    .map(link -> describe(link.getKey(), link.getValue(), now))
                    .filter(lost -> lost.ago.compareTo(PERIOD) < 0)
                    .sorted(Comparator.comparingLong(Lost::count).reversed().thenComparing(Lost::server))
                    .toList();
        }
    }

    private static Lost describe(Key key, History history, long now) {
        Loss last = history.last.getLast();
        long span = last.at - history.last.getFirst().at;
        boolean isFlapping = history.last.size() == FLAPS
                && span <= PERIOD.toNanos()
                && now - last.at < Math.max(span, CALM_MIN.toNanos());
        return new Lost(key.kind, key.name, history.count, Duration.ofNanos(now - last.at), last.reason, isFlapping);
    }

    /** One connection of a link. */
    public final class Established {
        private final Key key;
        private final History history;
        private final long since;
        private final long earlierLosses;

        private Established(Key key, History history, long since) {
            this.key = key;
            this.history = history;
            this.since = since;
            this.earlierLosses = history.count;
        }

        /** @param failure why it has broken; null if it was closed on purpose */
        public void ended(@Nullable String failure, long now) {
            synchronized (lock) {
                history.connections--;
                boolean mayBeDuplicate = key.kind == Kind.ROUTE && now - since < SETTLING.toNanos();
                boolean isCounted = earlierLosses != history.count;
                if (failure != null && !isCounted && !(mayBeDuplicate && history.connections > 0)) {
                    history.unconfirmed = new Loss(now, failure, mayBeDuplicate);
                }
                if (history.connections == 0) {
                    noteDisconnected(key);
                }
            }
        }
    }
}
