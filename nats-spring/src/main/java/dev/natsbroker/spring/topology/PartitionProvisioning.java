package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.partition.PartitionHistory;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provisions the partitions of a declared stream. Calls block and throw {@link JetStreamException} or a subclass.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class PartitionProvisioning {
    private static final Logger log = LoggerFactory.getLogger(PartitionProvisioning.class);

    private static final Duration CREATION_MAX = Duration.ofMinutes(1);

    private final Connection connection;
    private final JetStreamOptions options;
    private final StreamProvisioning streams;
    private final Provision provision;
    private final OtherReaders readers;

    /** Creates a provisioner that uses the given connection. */
    public PartitionProvisioning(Connection connection, JetStreamOptions options, Provision provision) {
        this(connection, options, provision, List.of(), List.of());
    }

    PartitionProvisioning(
            Connection connection,
            JetStreamOptions options,
            Provision provision,
            List<String> ofOtherStreams,
            List<ConsumerDeclaration> consumers) {
        this.connection = connection;
        this.options = options;
        this.streams = new StreamProvisioning(connection, options, provision, ofOtherStreams);
        this.provision = provision;
        this.readers = new OtherReaders(consumers, provision);
    }

    /**
     * Makes sure that all partitions exist, as far as the mode allows, and returns them by their numbers.
     *
     * @param declared a configuration of which {@link Partitioning#declaredBy} returns {@code wanted}
     * @throws TopologyException also if the stream is divided differently, and the mode or the difference allows no change
     */
    public List<StreamInfo> provision(StreamConfiguration declared, Partitioning wanted) {
        requireNoInputOfItsOwn(declared);
        Partitioning partitioning = align(declared, wanted);
        boolean isNew = !wasComplete(declared, partitioning);
        if (isNew) {
            requireUnclaimed(partitioning);
        }
        StreamInfo[] provisioned = new StreamInfo[partitioning.count()];
        // The first comes last, and so tells others that all exist. Instances that disagree about the count meet at the
        // second.
        for (int i = 1; i <= provisioned.length; i++) {
            int number = i % provisioned.length;
            provisioned[number] = streams.provision(partitioning.configure(declared, number));
            requireAgreement(partitioning, provisioned[number]);
        }
        if (isNew) {
            requireUnclaimed(partitioning); // until now, another application could not see the partitions
        }
        return List.of(provisioned);
    }

    /** Provisions a stream that is declared without partitions. Returns null if another release has given it some, which then stay as they are. */
    public @Nullable StreamInfo provisionUndivided(StreamConfiguration declared) {
        String name = String.valueOf(declared.getName());
        try {
            StreamInfo plain = streams.provision(declared);
            return PartitionState.RETIRED.holdsFor(plain) && resume(name, 0) != null ? null : plain;
        } catch (TopologyException e) {
            boolean isMissing = e.getErrorCode() == 0 && streams.find(name) == null;
            if (isMissing
                    && new PartitionLookup(connection, options)
                            .allIfDisclosed().stream()
                                    .anyMatch(each -> each.stream().equals(name)
                                            && each.history().beganUndivided())) {
                return null;
            }
            throw e;
        }
    }

    /** See {@link PartitionLookup#partsOf}. */
    public List<Integer> partsOf(Partitioning stream) {
        return streams.ask(
                "stream '" + stream.stream() + "'",
                jetStream -> new PartitionLookup(connection, options).partsOf(stream));
    }

    /** Adds the partitions that the mode allows, and returns the declaration with the count that the stream then has. */
    private Partitioning align(StreamConfiguration declared, Partitioning wanted) {
        Partitioning existing = resume(wanted.stream(), wanted.count());
        if (existing != null && existing.serves(wanted)) {
            return wanted.with(existing.count(), existing.history().withIdsExpiringAt(Instant.EPOCH));
        }
        if (existing == null && streams.find(wanted.stream()) != null) {
            if (!provision.mayUpdate()) {
                throw undivided(wanted);
            }
            requireOwnSubjects(wanted);
            return change(declared, wanted.with(wanted.count(), wanted.history().plus(0)));
        }
        if (existing != null && existing.canGrowTo(wanted) && provision.mayUpdate()) {
            PartitionHistory history = existing.history().plus(existing.count());
            change(declared, existing.with(wanted.count(), history));
            return wanted.with(wanted.count(), history);
        }
        return wanted;
    }

    private Partitioning change(StreamConfiguration declared, Partitioning target) {
        log.info("Stream '{}' gets {}", target.stream(), target);
        return streams.ask("stream '" + target.stream() + "'", jetStream -> {
            PartitionChange change = new PartitionChange(connection, options, target);
            change.prepare(declared, readers);
            change.finish();
            return target;
        });
    }

    /** Finishes a change that has switched a stream, if the mode may create. Returns how the stream is divided; null if it is not. */
    @Nullable
    Partitioning resume(String stream, int declaredCount) {
        Partitioning first = statedBy(stream, 0);
        Partitioning existing = first == null && declaredCount > 1 ? statedBy(stream, 1) : first;
        if (existing == null || existing.history().isEmpty() || !provision.mayCreate()) {
            return existing;
        }
        return streams.ask("stream '" + stream + "'", jetStream -> {
            new PartitionChange(connection, options, existing).finish();
            return Objects.requireNonNullElse(statedBy(stream, 0), existing);
        });
    }

    private @Nullable Partitioning statedBy(String stream, int number) {
        StreamInfo partition = streams.find(Partitioning.streamOf(stream, number));
        if (partition == null
                || (PartitionState.PREPARED.holdsFor(partition)
                        && PartitionState.OPEN.holdsFor(streams.find(stream)))) {
            return null;
        }
        Partitioning stated = Partitioning.in(partition.getConfiguration());
        return stated != null && stated.stream().equals(stream) ? stated : null;
    }

    /** Whether a change of partitions has taken a stream out of the reach of this declaration, whose update would undo the change. */
    static boolean isSuperseded(StreamConfiguration declared, StreamConfiguration existing) {
        Partitioning wanted = Partitioning.in(declared);
        Partitioning stated = wanted == null ? null : Partitioning.in(existing);
        return PartitionState.of(existing) != PartitionState.OPEN || (stated != null && stated.succeeds(wanted));
    }

    private static void requireNoInputOfItsOwn(StreamConfiguration declared) {
        boolean hasSources =
                declared.getSources() != null && !declared.getSources().isEmpty();
        if (hasSources || declared.getMirror() != null || declared.getSubjectTransform() != null) {
            throw refusal(
                    String.valueOf(declared.getName()),
                    "Declared stream '" + declared.getName()
                            + "' has partitions, and so cannot have a mirror, sources or a subject transform; remove one or the other");
        }
    }

    /** Whether all partitions have existed, as the first one shows; fails if some are gone since. */
    private boolean wasComplete(StreamConfiguration configuration, Partitioning declared) {
        Map<Integer, StreamConfiguration> undescribed = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        boolean wasComplete = false;
        for (int number = 0; number < declared.count(); number++) {
            String name = declared.streamOf(number);
            StreamInfo existing = streams.find(name);
            if (existing == null) {
                missing.add(name);
                continue;
            }
            if (declared.isUndescribed(existing.getConfiguration(), number)) {
                undescribed.put(number, existing.getConfiguration());
            } else {
                requireAgreement(declared, existing);
            }
            wasComplete |= number == 0 || isInUse(existing);
        }
        boolean isConfirmed = missing.size() + undescribed.size() < declared.count();
        undescribed.forEach((number, existing) ->
                restoreMetadata(declared, existing, declared.configure(configuration, number), isConfirmed));
        if (!wasComplete) {
            return false;
        }
        missing.removeIf(name -> streams.find(name) != null); // another instance may have been creating them
        if (!missing.isEmpty() && !provision.mayUpdate()) {
            throw refusal(
                    declared.stream(),
                    "Stream '" + declared.stream() + "' has lost its partitions " + missing
                            + "; restore them from a backup, or start once with nats.jetstream.provision=update to create them empty");
        }
        missing.forEach(name -> log.warn(
                "Stream '{}' has lost its partition '{}', which is created again, empty", declared.stream(), name));
        return true;
    }

    /**
     * An edit with the {@code nats} tool replaces all metadata.
     *
     * @param isConfirmed whether another partition shows that the stream is divided as declared
     */
    private void restoreMetadata(
            Partitioning declared, StreamConfiguration existing, StreamConfiguration wanted, boolean isConfirmed) {
        String loss =
                "Partition '" + existing.getName() + "' of stream '" + declared.stream() + "' has lost its metadata";
        if (!isConfirmed && (declared.count() > 1 || streams.find(declared.streamOf(1)) != null)) {
            throw refusal(
                    declared.stream(),
                    loss + ", and no other shows how the stream is divided; if it has " + declared
                            + ", set that metadata to " + wanted.getMetadata());
        }
        if (!provision.mayCreate()) {
            throw refusal(declared.stream(), loss + "; start once with nats.jetstream.provision=create to restore it");
        }
        streams.restoreMetadata(existing, wanted);
        log.warn("{}, which is restored from the declaration", loss);
    }

    /** Through a mapping, a partition gets messages while the others are still being created. */
    private static boolean isInUse(StreamInfo partition) {
        ZonedDateTime now =
                Objects.requireNonNullElseGet(partition.getTimestamp(), () -> ZonedDateTime.now(ZoneOffset.UTC));
        return partition.getStreamState().getLastSequence() > 0
                && partition.getCreateTime().plus(CREATION_MAX).isBefore(now);
    }

    /** The server cannot see the overlap, because the partitions capture other subjects than applications use. */
    private void requireUnclaimed(Partitioning declared) {
        if (PartitionState.OPEN.holdsFor(streams.find(declared.stream()))) {
            throw undivided(declared);
        }
        requireOwnSubjects(declared);
    }

    private static TopologyException undivided(Partitioning declared) {
        return refusal(
                declared.stream(),
                "Stream '" + declared.stream() + "' is declared with " + declared
                        + ", but exists without partitions; remove 'partitions', or start once with nats.jetstream.provision=update to divide it");
    }

    private void requireOwnSubjects(Partitioning declared) {
        String name = declared.stream();
        List<String> others = streams.capturing(declared.filters()).stream()
                .filter(other -> !other.equals(name))
                .toList();
        if (!others.isEmpty()) {
            throw refusal(
                    name,
                    "The subjects " + declared.filters() + " of declared stream '" + name + "' overlap those of "
                            + others + "; choose others");
        }
    }

    private static void requireAgreement(Partitioning declared, StreamInfo partition) {
        StreamConfiguration configuration = partition.getConfiguration();
        Partitioning existing = Partitioning.in(configuration);
        if (existing == null || !existing.stream().equals(declared.stream())) {
            throw refusal(
                    declared.stream(),
                    "Declared stream '" + declared.stream() + "' needs the name '" + configuration.getName()
                            + "' for a partition, but another stream has it; rename one of them");
        }
        if (!existing.serves(declared) && !declared.succeeds(existing)) {
            throw refusal(declared.stream(), declared.describeConflictWith(existing));
        }
    }

    private static TopologyException refusal(String stream, String message) {
        return new TopologyException(message, "stream '" + stream + "'", List.of(), 0, null);
    }
}
