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
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the streams that nats-server has left in the store directory, each exactly once. nats-server's files are only read. A standalone
 * server runs it before it accepts clients, and a member of a cluster as a {@link MemberTakeover}. Used by one thread at a time, which blocks on
 * disk I/O, except where noted.
 */
public final class Takeover {
    final JetStream engine;
    final JetStreamSetup setup;
    final StoreInspection store;
    final TakeoverProgress progress;

    private final boolean inCluster;
    private final boolean applies;
    private final Set<String> damaged = new HashSet<>();
    private @Nullable Survey surveyed;
    private volatile @Nullable TakeoverOutcome outcome;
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
        outcome = new TakeoverOutcome(store, engine, leftOut);
    }

    /** Keeps the log from naming directories for deletion, because it is not known which streams are served. */
    void unverified() {
        isVerified = false;
    }

    /** Called when accounts have been enabled, which may complete the takeover. Thread-safe; does not block. */
    public void review() {
        TakeoverOutcome ended = outcome;
        if (ended != null && applies && isVerified) {
            ended.advise(inCluster);
        }
    }

    /** The accounts that have streams of nats-server, but no JetStream here. Thread-safe; does not block. */
    public List<String> missingAccounts() {
        TakeoverOutcome ended = outcome;
        return ended == null
                ? List.of()
                : ended.streamsWithoutAccount()
                        .map(ForeignFolder::account)
                        .distinct()
                        .toList();
    }

    /** The progress of a standalone server, or a stream that is left out; null if there is neither. Thread-safe; does not block. */
    public @Nullable String problem() {
        TakeoverOutcome ended = outcome;
        if (ended != null) {
            return ended.problem();
        }
        return applies && !inCluster ? progress.text() : null;
    }
}
