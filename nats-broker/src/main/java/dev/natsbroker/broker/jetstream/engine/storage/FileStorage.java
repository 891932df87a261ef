package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.log.LogScheduler;
import dev.natsbroker.broker.jetstream.engine.log.StreamQuantum;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.StoreCompression;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a file stream.
 *
 * @param lane the stream's lane
 * @param log the log that the store writes to
 * @param store the messages and consumers
 */
public record FileStorage(LaneResources lane, LaneLog log, FileStreamStore store) implements StreamStorage {
    @Override
    public StreamServices shared() {
        return log.shared();
    }

    @Override
    public void begin(StreamConfig config) {
        compress(config);
        store.cache(log.readCache());
        store.share(log.tails());
        store.whenLarge(lane.lane()::leaveEventLoop);
        log.log().register(store.asset());
    }

    private void compress(StreamConfig config) {
        store.compress(config.compression() == StoreCompression.S2);
    }

    @Override
    public StreamDefinition definition() {
        return StreamDefinition.fromBytes(store.meta());
    }

    @Override
    public boolean claimLease(Runnable retry) {
        if (!isReplicated() || log.log().claimLease()) {
            return true;
        }
        if (!store.hasFailed()) {
            log.commits().await(logPosition(), retry);
        }
        return false;
    }

    @Override
    public @Nullable StreamQuantum newShare() {
        LogScheduler shares = log.shares();
        return shares == null ? null : shares.newShare();
    }

    @Override
    public long logPosition() {
        return log.commands().position();
    }

    @Override
    public boolean isReplicated() {
        return log != lane.local();
    }

    @Override
    public List<StoppedConsumer> consumers() {
        return store.recoveredConsumers().stream()
                .map(each -> new StoppedConsumer(
                        ConsumerDefinition.fromBytes(each.meta()), (ConsumerState) each.state(), each.store()))
                .toList();
    }

    @Override
    public void save(StreamDefinition definition) {
        compress(definition.config());
        store.updateMeta(definition.toBytes());
    }

    @Override
    public void requireSync() {
        log.log().requireSync();
    }

    @Override
    public ConsumerStore consumerStore(ConsumerDefinition definition, DurableState state) {
        // The next leader resumes all consumers except those of mirrors and sources, which request new ones.
        return (isReplicated()
                        ? definition.config().direct()
                        : definition.config().memoryStorage())
                ? ConsumerStore.NONE
                : store.createConsumer(definition.name(), definition.toBytes(), state);
    }

    @Override
    public void tick(String account, ServerLog serverLog) {
        lane.lane().runSafely(store::tick);
        reportDamage(serverLog, account, store);
    }

    /** Logs what was found damaged or unreadable since the last call. */
    public static void reportDamage(ServerLog log, String account, FileStreamStore store) {
        String stream = "JetStream: stream '" + account + " > " + store.name() + "': ";
        store.newlyMended().forEach(line -> log.warn(stream + "nothing is lost, but: " + line));
        IOException readError = store.newReadError();
        if (readError != null) {
            log.error(stream + readError.getMessage() + ". Its readers wait until the disk works again");
            log.refused(
                    Level.DEBUG,
                    RefusalCause.READ_FAILED
                            .of("A file cannot be read: " + FailureText.of(readError))
                            .in(account)
                            .ofStream(store.name()));
        }
        for (String line : store.newDamage()) {
            log.error(stream + line); // it names files, which a refusal must not
            log.refused(
                    Level.DEBUG,
                    RefusalCause.NOT_LOADED
                            .of("Messages or a consumer cannot be read")
                            .in(account)
                            .ofStream(store.name()));
        }
    }

    @Override
    public void delete() {
        log.unregister(store.asset()); // first: no checkpoint may touch files that are gone
        if (isReplicated()) {
            store.delete();
        } else {
            store.delete(() -> log.logDeletion(store.assetId()));
        }
    }
}
