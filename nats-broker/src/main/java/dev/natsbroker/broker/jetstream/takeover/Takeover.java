package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStore;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Converts the streams that nats-server has left in the store directory, each exactly once. nats-server's files are only read. A server runs it
 * as a {@link StandaloneTakeover} or a {@link MemberTakeover}. Used by one thread at a time, which blocks on disk I/O.
 */
final class Takeover {

    final JetStream.Setup setup;
    final ForeignStore foreign;
    final TakeoverFiles files;
    final TakeoverProgress progress;

    private final JetStream engine;
    private final Path root;

    /** @param plainDisk the file layer without this server's encryption */
    Takeover(JetStream engine, Disk plainDisk) throws IOException {
        this.engine = engine;
        this.setup = engine.setup();
        this.root = setup.options().dataDirectory();
        this.foreign = ForeignStore.find(plainDisk, root, setup.options().encryption());
        this.files = new TakeoverFiles(setup.disk(), root);
        this.progress = new TakeoverProgress(setup.clock(), setup.log());
    }

    /** Whether nats-server's files count. They do not if this server has stored data without them: its streams were moved another way, or deleted. */
    boolean applies(boolean inCluster) {
        boolean isInUse = engine.hasClusterData()
                || !engine.waitingAccounts().isEmpty()
                || !engine.unreadable().isEmpty();
        if (foreign.isEmpty() || files.hasBegun(inCluster) || !isInUse && !files.hasBegun(!inCluster)) {
            return !foreign.isEmpty();
        }
        setup.log()
                .warn(
                        "JetStream: nats-server's directories are not read, because this server already has data of its own. "
                                + howToStartOver());
        return false;
    }

    /** Fails if nats-server has run again, as after a rollback: each side may have messages that the other lacks. */
    void requireUnchanged() throws IOException {
        for (ForeignFolder stream : foreign.streams()) {
            if ((files.isTaken(stream) || files.hasPlan()) && files.hasChanged(stream)) {
                throw new TakeoverException(
                        "nats-server has written to stream " + stream.label() + " after this server took it over. "
                                + howToStartOver() + ". To keep this server's, remove just those");
            }
        }
    }

    private String howToStartOver() {
        return "To use nats-server's data and discard this server's, delete everything in " + root
                + ", including hidden directories, except " + foreign.directories();
    }

    /** Checks keys, versions and space for those of these streams that are not taken yet. */
    Survey survey(List<ForeignFolder> streams) throws IOException {
        Survey survey = Survey.of(
                streams.stream().filter(stream -> !files.isTaken(stream)).toList());
        long stagedBytes = 0;
        for (ForeignStream stream : survey.streams()) {
            stagedBytes += files.stagedBytes(stream.folder());
        }
        survey.less(stagedBytes).requireSpace(root, setup.disk().usableBytes(root));
        return survey;
    }

    /** Converts the messages of {@code source} into a staged stream with the configuration and consumers of {@code wanted}. */
    void convert(ForeignStream source, AssignedStream wanted) throws IOException {
        ForeignFolder folder = source.folder();
        try {
            files.prepare(folder);
            FileStreamStore store = engine.imports().stage(files.staged(folder), definitionOf(wanted));
            ForeignMessages read = new StreamConversion(source, store, setup, damageLog(folder))
                    .run(definitionOf(wanted), wanted.consumers(), progress);
            files.markTaken(folder);
            setup.log()
                    .info("  Took over stream "
                            + describe(folder, read, wanted.consumers().size()));
        } catch (DiskFullException | StoreFullException e) {
            throw new TakeoverException("the disk of " + root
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
        return foreign.streams().stream()
                .filter(stream -> files.isTaken(stream) && files.isStaged(stream))
                .toList();
    }

    Consumer<String> damageLog(ForeignFolder stream) {
        return loss -> setup.log().error("JetStream: stream " + stream.label() + ": " + loss);
    }

    void announceEnd(String condition) {
        if (!foreign.isEmpty()) {
            setup.log()
                    .info("JetStream has taken over the store of nats-server. Delete " + foreign.directories()
                            + " once " + condition);
        }
    }
}
