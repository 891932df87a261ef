package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamAdmission;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Creates, changes and deletes streams in the catalog. Used by the meta leader, on the control lane; see {@link MetaGroup#decide}. */
public record StreamDecisions(MetaContext meta) {
    /**
     * A stream that a server had before the cluster knew of it.
     *
     * @param server the name of that server
     * @param account the name of its account
     * @param created when it was created
     * @param config its configuration
     */
    public record UnplacedStream(String server, String account, Instant created, StreamConfig config) {}

    /** Creates a stream, in {@code cluster} if it can be placed there, or finds an existing one with the same configuration. */
    public CompletableFuture<Long> create(JetStreamAccount account, StreamConfigRequest request, String cluster) {
        return meta.group().decide(account.name(), change -> {
            StreamConfig config = admission(account).forCreate(request.config(), request.pedantic());
            if (meta.catalog().find(new StreamKey(account.name(), config.name())) == null) {
                Assignment assignment =
                        meta.placer(account.name(), config, cluster).place(change);
                change.streams()
                        .add(new StreamRecord(account.name(), meta.clock().now(), config, assignment, null));
            }
        });
    }

    /** The checks of an account's streams against the catalog. */
    public StreamAdmission admission(JetStreamAccount account) {
        return new StreamAdmission(account, meta.catalog().configsOf(account.name()));
    }

    /** Fails if no servers can take a stream with this configuration now. Decides nothing. */
    public void requirePlaceable(String account, StreamConfig config) {
        meta.placer(account, config, "")
                .place(CatalogChange.empty(meta.catalog().revision() + 1));
    }

    /** Changes a stream; it moves if its servers do not fit any more. */
    public CompletableFuture<Long> update(
            JetStreamAccount account, StreamConfigRequest request, String name, @Nullable String expectedRevision) {
        return meta.group().decide(account.name(), change -> {
            StreamConfig config = admission(account).forUpdate(request, name, expectedRevision);
            change.streams()
                    .add(placedFor(meta.catalog().require(new StreamKey(account.name(), name)), config, change)
                            .with(config));
        });
    }

    private StreamRecord placedFor(StreamRecord stream, StreamConfig config, CatalogChange change) {
        boolean scales = config.numReplicas() != stream.config().numReplicas();
        boolean moves = config.placement() != null
                && !config.placement().equals(stream.config().placement());
        if (scales && moves) {
            throw JetStreamError.STREAM_MOVE_AND_SCALE.toException();
        }
        if (moves && stream.move() != null) {
            throw JetStreamError.STREAM_MOVE_IN_PROGRESS.toException();
        }
        StreamPlacer placer = moves
                ? meta.placerAnywhere(stream, config, meta.clusterOf(stream), Set.of())
                : meta.placerInCluster(stream, config, Set.of());
        if (scales || moves) {
            return meta.fitted(stream, placer, change);
        }
        if (config.maxBytes() > stream.config().maxBytes()
                && !placer.hasSpace(stream.assignment().servers())) {
            throw StreamAdmission.noSpaceFor(config);
        }
        return stream;
    }

    /** Applies a silence to the current configuration of a stream. */
    public CompletableFuture<Long> silence(StreamKey key, SilenceRequest silence) {
        return meta.group().decide(key.account(), change -> {
            StreamRecord stream = meta.catalog().require(key);
            change.streams().add(stream.with(silence.applyTo(stream.config())));
        });
    }

    /** Deletes a stream. */
    public CompletableFuture<Long> delete(StreamKey key) {
        return meta.group()
                .decide(
                        key.account(),
                        change -> change.removedStreams()
                                .add(meta.catalog().require(key).key()));
    }

    /** Deletes all streams of an account. */
    public CompletableFuture<Long> deleteAll(String account) {
        return meta.group()
                .decide(change -> meta.catalog()
                        .streamsOf(account)
                        .forEach(stream -> change.removedStreams().add(stream.key())));
    }

    /** Adds a stream to the catalog at its current location, unless another stream has its name or its subjects. */
    public CompletableFuture<Long> adopt(UnplacedStream found) {
        return meta.group().decide(change -> {
            StreamRecord known = meta.catalog().find(new StreamKey(found.account, found.config.name()));
            if (known != null
                    && known.created().equals(found.created)
                    && known.assignment().servers().equals(List.of(found.server))) {
                return; // the response to an earlier request was lost
            }
            if (known != null) {
                throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
            }
            if (!meta.catalog()
                    .configsOf(found.account)
                    .overlapping(found.config.subjects())
                    .isEmpty()) {
                throw JetStreamError.STREAM_SUBJECT_OVERLAP.toException();
            }
            Assignment assignment = new Assignment(change.revision(), Assignment.NO_GROUP, List.of(found.server));
            change.streams().add(new StreamRecord(found.account, found.created, found.config, assignment, null));
        });
    }
}
