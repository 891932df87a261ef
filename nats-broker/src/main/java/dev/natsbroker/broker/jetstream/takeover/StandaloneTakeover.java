package dev.natsbroker.broker.jetstream.takeover;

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
    private final StoreInspection store;
    private final StreamImports imports;
    private final Survey survey;

    private StandaloneTakeover(Takeover takeover, Survey survey) {
        this.takeover = takeover;
        this.store = takeover.store;
        this.imports = takeover.engine.imports();
        this.survey = survey;
    }

    /**
     * Checks nats-server's files, before any account is enabled; null if there are none to take over.
     *
     * @throws TakeoverException if the server must not start
     */
    public static @Nullable StandaloneTakeover check(Takeover takeover) throws IOException {
        if (!takeover.applies()) {
            return null;
        }
        Survey survey = takeover.store.survey(stream -> true);
        takeover.store.requireSpace(survey);
        takeover.store.requireFreeNames(survey);
        return new StandaloneTakeover(takeover, survey);
    }

    /** Converts the streams. They are served when their accounts are enabled. */
    public void run() throws IOException {
        if (!survey.streams().isEmpty() || store.foreign.streams().stream().anyMatch(store.files::isTaken)) {
            store.files.begin(false);
            store.files.detectRollback();
        }
        if (!survey.streams().isEmpty() || !takeover.converted().isEmpty()) {
            convertAll();
        }
        takeover.end(survey.unreadable());
    }

    private void convertAll() throws IOException {
        if (!store.foreign.metaGroups().isEmpty()) {
            takeover.setup
                    .log()
                    .warn(
                            "JetStream: nats-server used this store in a cluster, whose other members may have newer copies and other streams");
        }
        store.files.sync();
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
            imports.install(store.files.staged(stream), stream.account(), stream.name());
        }
    }
}
