package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.limits.AccountResources;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.engine.limits.Tier;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.Revision;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.rules.RetiredStreamRules;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.rules.StreamUpdateRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an account may have a stream: checks its configuration, its subjects against those of the other streams, and the limits of
 * its tier. Each method throws a {@link JetStreamException} for a rejected stream, and changes nothing. Used on the control lane.
 *
 * <p>A standalone server and a cluster apply the same checks. Only their order differs, as in nats-server, which decides the error of a
 * request that fails several.
 *
 * @param account the stream's account
 * @param streams the streams that it has
 */
public record StreamAdmission(JetStreamAccount account, AccountStreams streams) {

    /** The configuration to create, with its defaults. A stream of that name may exist if it has the same configuration. */
    public StreamConfig forCreate(StreamConfig requested, boolean pedantic) {
        account.heap().requireRoomToCheck(requested);
        StreamConfig existing = streams.find(requested.name());
        if (existing == null && !isClustered()) {
            // Before any other rule, so that a request with several faults gets the error that nats-server gives.
            requireWithinLimits(requested.toBuilder()
                    .numReplicas(Math.max(1, requested.numReplicas()))
                    .build());
        }
        StreamConfig config = StreamConfigRules.forCreate(
                RetiredStreamRules.applyTo(requested, streams), pedantic, streams, limitsOf(requested));
        if (existing == null) {
            requireFits(config);
        } else if (Partition.isRetired(config)
                && StreamConfigRules.isSame(
                        config.toBuilder().subjects(existing.subjects()).build(), existing)) {
            return existing; // it has also given up subjects that are wider than those of its partitions
        } else if (!StreamConfigRules.isSame(config, existing)) {
            throw JetStreamError.STREAM_NAME_EXIST.toException();
        }
        return config;
    }

    /** The configuration of the stream with this name after the update. */
    public StreamConfig forUpdate(StreamConfigRequest request, String name, @Nullable String expectedRevision) {
        if (expectedRevision != null) {
            Revision.of(streams.find(name)).require(expectedRevision);
        }
        account.heap().requireRoomToCheck(request.config());
        ServerLimits limits = limitsOf(request.config());
        StreamUpdateRules.checkRequest(request.config(), name, request.pedantic(), streams, limits);
        StreamConfig before = streams.find(name);
        if (before == null) {
            throw JetStreamError.STREAM_NOT_FOUND.toException();
        }
        StreamConfig config = StreamUpdateRules.forUpdate(
                before, RetiredStreamRules.applyTo(request.config(), streams), request.pedantic(), streams, limits);
        requireFits(config);
        return config;
    }

    /** The configuration of a stream whose restore begins. Its subjects may still be taken: see {@link #requireFits}. */
    public StreamConfig forRestore(StreamConfig requested) {
        if (streams.find(requested.name()) != null) {
            throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
        }
        account.heap().requireRoomToCheck(requested);
        StreamConfig config = StreamConfigRules.forCreate(
                RetiredStreamRules.applyTo(requested, streams), false, streams, limitsOf(requested));
        if (isClustered()) {
            requireFits(config);
        } else {
            requireWithinLimits(config);
        }
        return config;
    }

    /** Checks a valid configuration against the account's other streams and its limits. */
    public void requireFits(StreamConfig config) {
        if (isClustered()) {
            requireOwnSubjects(config);
            requireWithinLimits(config);
        } else {
            requireWithinLimits(config);
            requireOwnSubjects(config);
        }
    }

    private void requireOwnSubjects(StreamConfig config) {
        if (!without(config, streams.overlapping(config.subjects())).isEmpty()) {
            throw JetStreamError.STREAM_SUBJECT_OVERLAP.toException();
        }
    }

    /** An update that needs no additional resources passes even if the limits were lowered since. */
    private void requireWithinLimits(StreamConfig config) {
        StreamConfig before = streams.find(config.name());
        if (before == null || before.numReplicas() != config.numReplicas()) {
            requireBelowMaxStreams(config);
            requireReservable(config, 0);
        } else if (config.maxBytes() > Math.max(0, before.maxBytes())) {
            requireReservable(config, AccountResources.reservationOf(before));
        }
        account.heap().requireRoom(config, before);
    }

    private void requireBelowMaxStreams(StreamConfig config) {
        Tier tier = tierOf(config);
        int max = tier.limits().maxStreams();
        if (max > 0 && tier.count(without(config, streams.all())) >= max) {
            throw JetStreamError.MAXIMUM_STREAMS_LIMIT.toException();
        }
    }

    /** In a cluster, the placement checks the space of the servers. */
    private void requireReservable(StreamConfig config, long reservedBefore) {
        long more = AccountResources.reservationOf(config) - reservedBefore;
        if (!fitsTier(config) || !(isClustered() || account.context().usage().canReserve(config.storage(), more))) {
            throw noSpaceFor(config);
        }
    }

    /** A stream without {@code max_bytes} counts as one byte, so that a tier that is fully reserved accepts no further stream. */
    private boolean fitsTier(StreamConfig config) {
        Tier tier = tierOf(config);
        boolean memory = config.storage() == StorageType.MEMORY;
        long max = tier.bytesMax(memory);
        if (max < 0) {
            return true;
        }
        long left = max - tier.reserved(without(config, streams.all()), memory);
        return Math.max(1, config.maxBytes()) <= left / tier.weightOf(config.numReplicas());
    }

    /** The error for a stream whose {@code max_bytes} cannot be reserved. */
    public static JetStreamException noSpaceFor(StreamConfig config) {
        return (config.storage() == StorageType.MEMORY
                        ? JetStreamError.MEMORY_RESOURCES_EXCEEDED
                        : JetStreamError.STORAGE_RESOURCES_EXCEEDED)
                .toException();
    }

    private ServerLimits limitsOf(StreamConfig config) {
        return account.serverLimits(tierOf(config).limits());
    }

    private Tier tierOf(StreamConfig config) {
        Tier tier = Tier.of(account.resources().limits(), Math.max(1, config.numReplicas()));
        if (tier == null) {
            throw JetStreamError.NO_LIMITS.toException();
        }
        return tier;
    }

    private boolean isClustered() {
        return account.context().isClustered();
    }

    private static List<StreamConfig> without(StreamConfig config, List<StreamConfig> all) {
        return all.stream().filter(other -> !other.name().equals(config.name())).toList();
    }
}
