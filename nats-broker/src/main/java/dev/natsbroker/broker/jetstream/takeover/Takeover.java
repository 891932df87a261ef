package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamSetup;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the streams that nats-server has left in the store directory, each exactly once. nats-server's files are only read. A standalone
 * server runs it before it accepts clients, and a member of a cluster as a {@link MemberTakeover}. Used by one thread at a time, which blocks on
 * disk I/O, except where noted.
 */
public final class Takeover {
    static final String WITHOUT_ACCOUNT =
            "is not served, because its account is unknown or has no JetStream: configure the account under the name that it had";

    final JetStream engine;
    final JetStreamSetup setup;
    final StoreInspection store;
    final TakeoverProgress progress;

    private final boolean inCluster;
    private final boolean applies;
    private final Set<String> damaged = new HashSet<>();
    private @Nullable Survey surveyed;
    private volatile @Nullable Outcome outcome;
    private volatile boolean isVerified = true;

    /**
     * Looks for nats-server's files, before any account is enabled.
     *
     * @param plainDisk the file layer without this server's encryption
     * @throws TakeoverException if the server must not start
     */
    public Takeover(JetStream engine, Disk plainDisk, BrokerOptions options) throws IOException {
        this.engine = engine;
        this.setup = engine.setup();
        this.store = new StoreInspection(plainDisk, setup.disk(), options, setup.options());
        this.progress = new TakeoverProgress(setup.clock(), setup.log());
        this.inCluster = options.hasJetStreamCluster();
        store.requireNoRollback();
        this.applies = store.applies() || inCluster && store.files.hasPlan();
        if (store.foreign.isEmpty()) {
            stopDetectingRollback();
        } else if (applies) {
            store.requireSameBlocks();
        } else {
            end(store.unread());
        }
    }

    private void stopDetectingRollback() throws IOException {
        if (store.files.isRolledBack()) {
            setup.log()
                    .warn("JetStream: nats-server has run on this store after the takeover, and none of its streams"
                            + " is left. This server continues with its own data");
        }
        store.files.stopDetectingRollback();
    }

    boolean applies() {
        return applies;
    }

    /**
     * Checks nats-server's files on a standalone server, before any account is enabled; returns whether there are any to take over.
     *
     * @throws TakeoverException if the server must not start
     */
    public boolean checkStandalone() throws IOException {
        if (applies) {
            surveyed = store.survey(stream -> true);
            store.requireSpace(surveyed);
            store.requireFreeNames(surveyed);
        }
        return applies;
    }

    /** Converts the streams that {@link #checkStandalone} has found. They are served when their accounts are enabled. */
    public void runStandalone() throws IOException {
        Survey survey = Objects.requireNonNull(surveyed);
        if (!survey.streams().isEmpty() || store.foreign.streams().stream().anyMatch(store.files::isTaken)) {
            store.files.begin(false);
            store.files.detectRollback();
        }
        if (!survey.streams().isEmpty() || !converted().isEmpty()) {
            convertAll(survey);
        }
        end(survey.unreadable());
    }

    private void convertAll(Survey survey) throws IOException {
        if (!store.foreign.metaGroups().isEmpty()) {
            setup.log()
                    .warn(
                            "JetStream: nats-server used this store in a cluster, whose other members may have newer copies and other streams");
        }
        store.files.sync();
        progress.begin("converted", survey.streams());
        for (ForeignStream stream : survey.streams()) {
            ForeignFolder folder = stream.folder();
            StreamConfig config = stream.config().toBuilder().numReplicas(1).build();
            convert(
                    stream,
                    new AssignedStream(
                            folder.account(),
                            stream.created(),
                            config,
                            ForeignConsumer.allOf(folder, damageLog(folder))));
        }
        for (ForeignFolder stream : converted()) {
            engine.imports().install(store.files.staged(stream), stream.account(), stream.name());
        }
    }

    /** Converts the messages of {@code source} into a staged stream with the configuration and consumers of {@code wanted}. */
    void convert(ForeignStream source, AssignedStream wanted) throws IOException {
        ForeignFolder folder = source.folder();
        try {
            store.files.prepare(folder);
            FileStreamStore staged = engine.imports().stage(store.files.staged(folder), definitionOf(wanted));
            ForeignMessages read = new StreamConversion(source, staged, setup, damageLog(folder))
                    .run(definitionOf(wanted), wanted.consumers(), progress);
            if (damaged.contains(folder.label())) {
                store.files.markDamaged(folder);
            }
            store.files.markTaken(folder);
            setup.log()
                    .info("  Took over stream "
                            + describe(folder, read, wanted.consumers().size()));
        } catch (DiskFullException | StoreFullException e) {
            throw new TakeoverException("the disk of " + store.root
                    + " is full: enlarge the volume and restart, and the takeover continues with stream "
                    + folder.label());
        }
    }

    static StreamDefinition definitionOf(AssignedStream stream) {
        return new StreamDefinition(stream.account(), stream.created(), stream.config(), "");
    }

    static String describe(ForeignFolder stream, ForeignMessages read, int consumers) {
        return stream.label() + ": " + read.liveCount() + " messages up to sequence " + read.lastSequence() + ", "
                + consumers + " consumers"
                + (read.isClean()
                        ? ""
                        : " (nats-server was not stopped cleanly, so its last deletions and acknowledgements may be missing)");
    }

    /** The streams that are converted, but not in the store yet. */
    List<ForeignFolder> converted() {
        return store.foreign.streams().stream()
                .filter(stream -> store.files.isTaken(stream) && store.files.isStaged(stream))
                .toList();
    }

    Consumer<String> damageLog(ForeignFolder stream) {
        return loss -> {
            damaged.add(stream.label());
            setup.log().error("JetStream: stream " + stream.label() + ": " + loss);
        };
    }

    /** @param leftOut the reason for each stream that is not taken over, by label */
    void end(Map<String, String> leftOut) {
        outcome = new Outcome(leftOut);
    }

    /** Keeps the log from naming directories for deletion, because it is not known which streams are served. */
    void unverified() {
        isVerified = false;
    }

    /** Called when accounts have been enabled, which may complete the takeover. Thread-safe; does not block. */
    public void review() {
        Outcome ended = outcome;
        if (ended != null && applies && isVerified) {
            ended.advise();
        }
    }

    /** The accounts that have streams of nats-server, but no JetStream here. Thread-safe; does not block. */
    public List<String> missingAccounts() {
        Outcome ended = outcome;
        return ended == null
                ? List.of()
                : ended.streamsWithoutAccount()
                        .map(ForeignFolder::account)
                        .distinct()
                        .toList();
    }

    /** The progress of a standalone server, or a stream that is left out; null if there is neither. Thread-safe; does not block. */
    public @Nullable String problem() {
        Outcome ended = outcome;
        if (ended != null) {
            return ended.problem();
        }
        return applies && !inCluster ? progress.text() : null;
    }

    /**
     * Which of nats-server's streams are served after a takeover. One that is not makes the server unhealthy, until the operator lists it in the
     * {@link StoreInspection.SkipList} or removes its files. Only the directories of streams that are served completely are named for deletion. Thread-safe.
     */
    private final class Outcome {
        private final ServerLog log = setup.log();
        private final Map<String, String> leftOut;
        /** Also those of earlier runs. */
        private final Set<String> markedDamaged;

        private final AtomicBoolean hasAdvised = new AtomicBoolean();

        /**
         * Logs what is left out. Blocks on disk I/O.
         *
         * @param leftOut the reason for each stream that is not taken over, by label
         */
        Outcome(Map<String, String> leftOut) {
            this.leftOut = new TreeMap<>(leftOut);
            this.markedDamaged = store.foreign.streams().stream()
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
        void advise() {
            if (problem() != null || !engine.unreadable().isEmpty() || hasAdvised.getAndSet(true)) {
                return;
            }
            Predicate<ForeignFolder> isServed = stream -> !leftOut.containsKey(stream.label())
                    && !markedDamaged.contains(stream.label())
                    && !store.skipped.hasStream(stream.label());
            List<String> kept = store.foreign.streams().stream()
                    .filter(isServed.negate())
                    .map(stream -> "'" + stream.path() + "'")
                    .toList();
            String deletable = store.foreign.directoriesOf(isServed, inCluster && leftOut.isEmpty() && kept.isEmpty());
            if (!deletable.isEmpty()) {
                log.info("JetStream has taken over the store of nats-server. Delete " + deletable + " once "
                        + (inCluster ? "'nats stream report' shows all replicas as current, and " : "")
                        + "you no longer need to roll back, but nothing else: this server's own data is in '"
                        + store.home
                        + "'");
            }
            if (!kept.isEmpty()) {
                log.warn("JetStream: " + String.join(", ", kept) + " of nats-server may hold data that is not served");
            }
        }
    }
}
