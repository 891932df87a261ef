package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.StreamImports;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The takeover of a standalone server, before it accepts clients. Run by the thread that starts the server. */
public final class StandaloneTakeover {
    private final Takeover takeover;
    private final StreamImports imports;
    private final Survey survey;
    private volatile boolean isDone;

    private StandaloneTakeover(Takeover takeover, StreamImports imports, Survey survey) {
        this.takeover = takeover;
        this.imports = imports;
        this.survey = survey;
    }

    /**
     * Checks nats-server's files, before any account is enabled; null if there are none to take over.
     *
     * @param plainDisk the file layer without this server's encryption
     * @throws TakeoverException if the server must not start
     */
    public static @Nullable StandaloneTakeover check(JetStream engine, Disk plainDisk) throws IOException {
        Takeover takeover = new Takeover(engine, plainDisk);
        if (!takeover.applies(false)) {
            return null;
        }
        takeover.requireUnchanged();
        Survey survey = takeover.survey(takeover.foreign.streams());
        for (ForeignStream stream : survey.streams()) {
            ForeignFolder folder = stream.folder();
            if (engine.imports().exists(folder.account(), folder.name())) {
                throw new TakeoverException(
                        "both this server and nats-server have created a stream " + folder.label() + ": move "
                                + folder.path()
                                + " out of the store. To use that one, delete the stream on this server, and move the directory back");
            }
        }
        return new StandaloneTakeover(takeover, engine.imports(), survey);
    }

    /** Converts the streams. They are served when their accounts are enabled. */
    public void run() throws IOException {
        survey.unreadable().forEach(problem -> takeover.setup.log().error("JetStream: " + problem));
        if (!survey.streams().isEmpty() || !takeover.converted().isEmpty()) {
            convertAll();
        }
        isDone = true;
        if (survey.unreadable().isEmpty()) {
            takeover.announceEnd("you no longer need to roll back");
        }
    }

    private void convertAll() throws IOException {
        if (takeover.foreign.metaGroup() != null) {
            takeover.setup
                    .log()
                    .warn(
                            "JetStream: nats-server used this store in a cluster, whose other members may have newer copies and other streams");
        }
        takeover.files.begin(false);
        takeover.files.sync();
        takeover.progress.begin("converted", survey.streams());
        for (ForeignStream stream : survey.streams()) {
            ForeignFolder folder = stream.folder();
            StreamConfig config = stream.config().toBuilder().numReplicas(1).build();
            takeover.convert(
                    stream,
                    new AssignedStream(
                            folder.account(),
                            stream.created(),
                            config,
                            ForeignConsumer.allOf(folder, takeover.damageLog(folder))));
        }
        for (ForeignFolder stream : takeover.converted()) {
            imports.install(takeover.files.staged(stream), stream.account(), stream.name());
        }
    }

    /** Why not all streams are served: the progress, or a stream that is unreadable; null if they are. Thread-safe. */
    public @Nullable String problem() {
        return isDone
                ? survey.unreadable().stream()
                        .findFirst()
                        .map("JetStream "::concat)
                        .orElse(null)
                : takeover.progress.text();
    }
}
