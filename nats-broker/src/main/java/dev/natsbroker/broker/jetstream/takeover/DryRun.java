package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignDamageException;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStore;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads all of nats-server's files in a store directory, and reports what a takeover would find. Writes nothing. Used once. */
public final class DryRun {
    private final Consumer<String> out;
    private boolean isIntact = true;

    /** @param out receives the lines of the report */
    public DryRun(Consumer<String> out) {
        this.out = out;
    }

    /**
     * Returns whether nothing is damaged.
     *
     * @throws TakeoverException if a server would not start
     */
    public boolean run(Disk disk, JetStreamOptions options) throws IOException {
        Path root = options.dataDirectory();
        ForeignStore store = ForeignStore.find(disk, root, options.encryption());
        if (store.isEmpty()) {
            throw new TakeoverException(root + " has no files of nats-server: check store_dir");
        }
        TakeoverFiles files = new TakeoverFiles(disk, root);
        store.streams().stream()
                .filter(files::isTaken)
                .forEach(stream -> out.accept("Stream " + stream.label() + ": already taken over"));
        Survey survey = Survey.of(store.streams().stream()
                .filter(stream -> !files.isTaken(stream))
                .toList());
        survey.unreadable().forEach(this::damaged);
        for (ForeignStream stream : survey.streams()) {
            read(stream);
        }
        if (store.metaGroup() != null) {
            readMetaGroup(store.metaGroup());
        }
        out.accept("Space: about " + Survey.size(survey.neededBytes()) + " needed, "
                + Survey.size(disk.usableBytes(root)) + " free");
        survey.requireSpace(root, disk.usableBytes(root));
        return isIntact;
    }

    private void read(ForeignStream stream) throws IOException {
        ForeignMessages messages = new ForeignMessages(stream.folder(), this::damaged);
        while (messages.next() != null) {}
        stream.sourcePositions(this::damaged);
        int consumers = ForeignConsumer.allOf(stream.folder(), this::damaged).size();
        out.accept("Stream " + Takeover.describe(stream.folder(), messages, consumers));
    }

    private void readMetaGroup(ForeignFolder metaGroup) throws IOException {
        try {
            out.accept("Cluster: " + ForeignCatalog.peersOf(metaGroup).size() + " members, "
                    + ForeignCatalog.read(metaGroup).streams().size() + " streams");
        } catch (ForeignDamageException e) {
            damaged(String.valueOf(e.getMessage()));
        }
    }

    private void damaged(String loss) {
        isIntact = false;
        out.accept("Damaged: " + loss);
    }
}
