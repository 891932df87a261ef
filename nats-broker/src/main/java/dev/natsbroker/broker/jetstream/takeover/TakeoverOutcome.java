package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which of nats-server's streams are served after a takeover. One that is not makes the server unhealthy, until the operator lists it in the
 * {@link SkipList} or removes its files. Only the directories of streams that are served completely are named for deletion. Thread-safe.
 */
final class TakeoverOutcome {
    static final String WITHOUT_ACCOUNT =
            "is not served, because its account is unknown or has no JetStream: configure the account under the name that it had";

    private final StoreInspection store;
    private final JetStream engine;
    private final ServerLog log;
    private final Map<String, String> leftOut;
    private final Set<String> damaged;
    private final AtomicBoolean hasAdvised = new AtomicBoolean();

    /**
     * Logs what is left out. Blocks on disk I/O.
     *
     * @param leftOut the reason for each stream that is not taken over, by label
     */
    TakeoverOutcome(StoreInspection store, JetStream engine, Map<String, String> leftOut) {
        this.store = store;
        this.engine = engine;
        this.log = engine.setup().log();
        this.leftOut = new TreeMap<>(leftOut);
        this.damaged = store.foreign.streams().stream()
                .filter(store.files::isDamaged)
                .map(ForeignFolder::label)
                .collect(Collectors.toSet());
        undecided(this.leftOut).forEach(problem -> log.error("JetStream: " + problem));
    }

    /** The first stream that is left out without the operator's consent; null if there is none. */
    @Nullable
    String problem() {
        Map<String, String> reasons = new TreeMap<>();
        streamsWithoutAccount().forEach(stream -> reasons.put(stream.label(), WITHOUT_ACCOUNT));
        reasons.putAll(leftOut);
        List<String> problems = undecided(reasons);
        return problems.isEmpty()
                ? null
                : "JetStream " + problems.get(0)
                        + (problems.size() > 1 ? ". " + (problems.size() - 1) + " more streams are left out" : "");
    }

    private List<String> undecided(Map<String, String> reasons) {
        return reasons.entrySet().stream()
                .filter(stream -> !store.skipped.hasStream(stream.getKey()))
                .map(stream -> store.skipped.leftOut(stream.getKey(), stream.getValue()))
                .toList();
    }

    /** An account may arrive later, by a reload or from a resolver. */
    Stream<ForeignFolder> streamsWithoutAccount() {
        return store.foreign.streams().stream().filter(stream -> engine.account(stream.account()) == null);
    }

    /** Logs once what the operator may delete, as soon as no stream awaits a decision. */
    void advise(boolean inCluster) {
        if (problem() != null || !engine.unreadable().isEmpty() || hasAdvised.getAndSet(true)) {
            return;
        }
        Predicate<ForeignFolder> isServed = stream -> !leftOut.containsKey(stream.label())
                && !damaged.contains(stream.label())
                && !store.skipped.hasStream(stream.label());
        List<String> kept = store.foreign.streams().stream()
                .filter(isServed.negate())
                .map(stream -> "'" + stream.path() + "'")
                .toList();
        String deletable = store.foreign.directoriesOf(isServed, inCluster && leftOut.isEmpty() && kept.isEmpty());
        if (!deletable.isEmpty()) {
            log.info("JetStream has taken over the store of nats-server. Delete " + deletable + " once "
                    + (inCluster ? "'nats stream report' shows all replicas as current, and " : "")
                    + "you no longer need to roll back, but nothing else: this server's own data is in '" + store.home
                    + "'");
        }
        if (!kept.isEmpty()) {
            log.warn("JetStream: " + String.join(", ", kept) + " of nats-server may hold data that is not served");
        }
    }
}
