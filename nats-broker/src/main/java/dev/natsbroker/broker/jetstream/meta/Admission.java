package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamRules;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.rules.StreamLookup;
import dev.natsbroker.broker.jetstream.rules.StreamUpdateRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the configuration of a stream against the catalog and the limits of its account. Used on the control lane.
 *
 * @param catalog has the other streams
 * @param account the stream's account
 */
public record Admission(Catalog catalog, JetStreamAccount account) implements StreamLookup {

    @Override
    public @Nullable StreamConfig find(String name) {
        StreamRecord stream = catalog.find(new StreamKey(account.name(), name));
        return stream == null ? null : stream.config();
    }

    /** The configuration of a new stream, with its defaults. */
    public StreamConfig forCreate(StreamConfig requested, boolean pedantic) {
        return StreamConfigRules.forCreate(requested, pedantic, this, limitsOf(requested));
    }

    /** The configuration after an update of the stream with this name. */
    public StreamConfig forUpdate(StreamConfigRequest request, String name) {
        ServerLimits limits = limitsOf(request.config());
        StreamUpdateRules.checkRequest(request.config(), name, request.pedantic(), this, limits);
        StreamConfig before =
                catalog.require(new StreamKey(account.name(), name)).config();
        return StreamUpdateRules.forUpdate(before, request.config(), request.pedantic(), this, limits);
    }

    private ServerLimits limitsOf(StreamConfig config) {
        return StreamRules.limitsOf(account, tierOf(config).limits());
    }

    private Tier tierOf(StreamConfig config) {
        Tier tier = Tier.of(account.resources().limits(), Math.max(1, config.numReplicas()));
        if (tier == null) {
            throw JetStreamError.NO_LIMITS.toException();
        }
        return tier;
    }

    /** Fails if the stream has no place beside the others of its account. */
    public void requirePlace(StreamConfig config) {
        if (catalog.overlapping(account.name(), config.subjects()).stream().anyMatch(other -> isOther(other, config))) {
            throw JetStreamError.STREAM_SUBJECT_OVERLAP.toException();
        }
        StreamConfig before = find(config.name());
        boolean staysInTier = before != null && before.numReplicas() == config.numReplicas();
        Tier tier = tierOf(config);
        
        if (!staysInTier
                && tier.limits().maxStreams() > 0
                && tier.count(othersThan(config)) >= tier.limits().maxStreams()) {
            throw JetStreamError.MAXIMUM_STREAMS_LIMIT.toException();
        }
        if (before == null || !staysInTier || config.maxBytes() > before.maxBytes()) {
            requireReservable(tier, config);
        }
    }

    private static boolean isOther(StreamRecord stream, StreamConfig config) {
        return !stream.config().name().equals(config.name());
    }

    private List<StreamRecord> othersThan(StreamConfig config) {
return catalog.streamsOf(account.name()).stream().filter(other -> isOther(other, config)).toList();
}

private void requireReservable(Tier tier, StreamConfig config) {
        boolean memory = config.storage() == StorageType.MEMORY;
        long max = tier.bytesMax(memory);
        if (max >= 0
                && Math.max(1, config.maxBytes())
                        > (max - tier.reserved(othersThan(config), memory)) / tier.weightOf(config.numReplicas())) {
            throw noSpaceFor(config);
        }
    }

    static JetStreamException noSpaceFor(StreamConfig config) {
        return (config.storage() == StorageType.MEMORY
                        ? JetStreamError.MEMORY_RESOURCES_EXCEEDED
                        : JetStreamError.STORAGE_RESOURCES_EXCEEDED)
                .toException();
    }
}
