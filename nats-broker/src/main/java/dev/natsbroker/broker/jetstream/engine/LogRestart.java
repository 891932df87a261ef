package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.store.file.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Closes the log of one lane and recovers its streams while the other lanes run: what the streams hold in memory is thrown away, and read again
 * from their last checkpoints and the log. Clients notice what they notice when a server restarts; requests to the API wait meanwhile.
 *
 * <p>This is how a server continues whose log has {@linkplain dev.natsbroker.broker.jetstream.journal.LogListener#lost lost} entries. It is
 * <em>not</em> done when the local journal has failed: after a failed sync the page cache may show what the device does not have, of the
 * streams' files as well, so that only a restart of the server by an operator who has looked at the device is safe.
 *
 * <p>Owned by the control lane.
 */
final class LogRestart {
    /** A stream that is recovered in its place. */
    private record Place(StreamEntry entry, Stream stream, StreamConsumers consumers) {}

    /**
     * What is recovered.
     *
     * @param places the streams that are in use
     * @param unused stored streams whose account has no JetStream at the moment
     * @param directories the folders of both
     */
    private record Scope(
            List<Place> places, List<JetStreamRecovery.Recovered> unused, Map<Path, LaneResources> directories) {
        @Nullable
        Place placeOf(JetStreamRecovery.Recovered stream) {
            for (Place place : places) {
                if (place.entry.name().equals(stream.definition().config().name())
                        && place.entry
                                .account()
                                .name()
                                .equals(stream.definition().account())) {
                    return place;
                }
            }
            return null;
        }
    }

    private record Recovery(List<JetStreamRecovery.Recovered> streams, SharedLog log) {}

    private final StoreRoot root;
    private final LogSource logs;
    private final LaneStores stores;
    private final UnusedStreams unused;
    private final int laneCount;
    private final Executor background;
    private final Lane control;
    private final ServerLog log;
    private final StreamResumption resumption;
    private final long unwrittenMax;

    LogRestart(
            StoreRoot root,
            LogSource logs,
            LaneStores stores,
            UnusedStreams unused,
            int laneCount,
            JetStream.Setup setup,
            StreamResumption resumption,
            long unwrittenMax) {
        this.root = root;
        this.logs = logs;
        this.stores = stores;
        this.unused = unused;
        this.laneCount = laneCount;
        this.background = setup.storage().background();
        this.control = setup.control();
        this.log = setup.log();
        this.resumption = resumption;
        this.unwrittenMax = unwrittenMax;
    }

    /**
     * Recovers the streams of a lane's log.
     *
     * @param accounts all accounts that have JetStream
     * @return completes when the streams are served again; fails if they cannot be recovered: they reject every change then
     */
    CompletableFuture<Void> run(LaneResources lane, Collection<JetStreamAccount> accounts) {
        control.requireCurrent();
        lane.local().suspend();
        accounts.forEach(account -> account.restores().abortAll(lane.local()));
        if (!accounts.stream().allMatch(account -> account.changes().isEmpty())) { // they touch the files of streams
            CompletableFuture<?>[] settled =
                    accounts.stream().map(JetStreamAccount::settled).toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(settled).thenComposeAsync(done -> run(lane, accounts), control);
        }
        markStoppedUnused(lane);
        Scope scope = scopeOf(lane, accounts);
        return stop(lane, scope)
                .thenApplyAsync(stopped -> recover(lane, scope), background)
                .thenComposeAsync(recovery -> resume(lane, scope, recovery), control)
                .whenCompleteAsync((done, failure) -> end(lane, scope, failure), control);
    }

    /** Streams whose account has lost JetStream are recovered like those whose account has not had it since the start. */
    private void markStoppedUnused(LaneResources lane) {
        for (StreamCopy copy : stores.stoppedOn(lane)) {
            if (copy.assignment().isEmpty() && copy.storage() instanceof FileStorage files) {
                stores.stopped().remove(copy);
                unused.add(new JetStreamRecovery.Recovered(
                        root.stream(copy.account(), copy.name()), files.store(), copy.definition(), lane));
            }
        }
    }

    private Scope scopeOf(LaneResources lane, Collection<JetStreamAccount> accounts) {
        Scope scope = new Scope(new ArrayList<>(), unused.on(lane), new LinkedHashMap<>());
        scope.unused.forEach(each -> scope.directories.put(each.directory(), lane));
        for (JetStreamAccount account : accounts) {
            for (StreamEntry entry : account.streams()) {
                Stream stream = entry.stream();
                StreamConsumers consumers = entry.consumers();
                if (stream != null
                        && consumers != null
                        && stream.services() == lane.local().shared()) {
                    entry.suspend();
                    scope.places.add(new Place(entry, stream, consumers));
                    scope.directories.put(root.stream(account.name(), entry.name()), lane);
                }
            }
        }
        return scope;
    }

    private CompletableFuture<Void> stop(LaneResources lane, Scope scope) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        lane.lane().execute(() -> {
            scope.places.forEach(place -> lane.lane().runSafely(place.consumers::discard));
            lane.lane().endBatch();
            lane.local().close(() -> {
                scope.places.forEach(place -> lane.lane().runSafely(place.stream.store()::close));
                scope.unused.forEach(each -> lane.lane().runSafely(each.store()::close));
                scope.places.forEach(place -> stores.forget(place.stream));
                lane.local().reset();
                closed.complete(null);
            });
        });
        return closed;
    }

    /** Called in the background; waits for the device. */
    private Recovery recover(LaneResources lane, Scope scope) {
        JetStreamRecovery recovery =
                new JetStreamRecovery(root, logs.recovery(lane.number()), stores, laneCount, background, log);
        try {
            recovery.run(() -> scope.directories);
            if (!recovery.unreadable().isEmpty()) {
                throw new IOException("Cannot read " + recovery.unreadable());
            }
            SharedLog opened = logs.open(lane.number(), recovery.startPosition(), lane, lane.local());
            return new Recovery(recovery.recovered(), opened);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private CompletableFuture<Void> resume(LaneResources lane, Scope scope, Recovery recovery) {
        CompletableFuture<Void> done = lane.lane().ask(() -> {
            lane.local().opened(recovery.log, UnwrittenTails.writtenAtOnce(unwrittenMax));
            return null;
        });
        for (JetStreamRecovery.Recovered each : recovery.streams) {
            Place place = scope.placeOf(each);
            if (place == null) {
                unused.replace(each);
            } else {
                JetStreamAccount account = place.entry.account();
                done = done.thenCompose(before -> resumption.resume(account, each))
                        .thenAcceptAsync(
                                resumed -> account.adoptAgain(place.entry, resumed.stream(), resumed.consumers()),
                                control);
            }
        }
        return done;
    }

    /** If the streams cannot be recovered, their infos are still served, but they take no messages and changes. */
    private void end(LaneResources lane, Scope scope, @Nullable Throwable failure) {
        if (failure == null) {
            return;
        }
        lane.lane()
                .execute(() -> lane.local()
                        .failed(new JournalFailedException(
                                "The recovery of lane " + lane.number() + " failed", failure)));
        for (Place place : scope.places) {
            if (place.entry.stream() == null) {
                place.entry.opened(place.stream, place.consumers);
            }
        }
    }
}
