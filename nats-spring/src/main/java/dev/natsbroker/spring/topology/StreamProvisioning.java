package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonParseException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Provisions declared streams, including those with {@link DefaultReplicas}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class StreamProvisioning extends Provisioning<StreamConfiguration, StreamInfo> {

    private final Connection connection;
    private final JetStreamOptions options;
    private final List<String> ofOtherStreams;

    /** Creates a provisioner that uses the given connection. */
    public StreamProvisioning(Connection connection, JetStreamOptions options, Provision provision) {
        this(connection, options, provision, List.of());
    }

    StreamProvisioning(
            Connection connection, JetStreamOptions options, Provision provision, List<String> ofOtherStreams) {
        super(connection, options, provision, Wisher.DECLARATION);
        this.connection = connection;
        this.options = options;
        this.ofOtherStreams = ofOtherStreams;
    }

    /** Returns the existing stream with this name; null if it is missing. */
    public @Nullable StreamInfo find(String name) {
        return this.<@Nullable StreamInfo>ask("stream '" + name + "'", jetStream -> find(jetStream, name));
    }

    /** Gives a stream the declared metadata that it lacks, and changes nothing else. */
    void restoreMetadata(StreamConfiguration existing, StreamConfiguration declared) {
        Function<StreamInfo, StreamConfiguration> restored = now -> {
            StreamConfiguration present = now.getConfiguration();
            Map<String, String> metadata = DefaultReplicas.metadata(DefaultReplicas.resolve(declared, present));
            metadata.putAll(DefaultReplicas.metadata(present));
            return StreamConfiguration.builder(present).metadata(metadata).build();
        };
        ask(describe(declared), jetStream -> writer().changeStream(existing.getName(), restored));
    }

    /** The names of the streams, partitioned or not, that have any of these subjects. */
    List<String> capturing(List<String> subjects) {
        return ask("the streams of " + subjects, jetStream -> {
            List<String> names = new ArrayList<>();
            for (String subject : subjects) {
                names.addAll(jetStream.getStreamNames(subject));
            }
            new PartitionLookup(connection, options).overlapping(subjects).forEach(each -> names.add(each.stream()));
            return names.stream().distinct().toList();
        });
    }

    @Override
    protected String describe(StreamConfiguration declared) {
        return "stream '" + declared.getName() + "'";
    }

    @Override
    protected @Nullable StreamInfo find(JetStreamManagement jetStream, StreamConfiguration declared)
            throws IOException, JetStreamApiException {
        return find(jetStream, String.valueOf(declared.getName()));
    }

    private static @Nullable StreamInfo find(JetStreamManagement jetStream, String name)
            throws IOException, JetStreamApiException {
        try {
            return jetStream.getStreamInfo(name);
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == JetStreamFailures.STREAM_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    @Override
    protected List<Difference> differences(StreamConfiguration declared, StreamInfo existing) {
        if (PartitionProvisioning.isSuperseded(declared, existing.getConfiguration())) {
            return List.of();
        }
        StreamConfiguration present = existing.getConfiguration();
        return DeclaredFields.differences(DefaultReplicas.resolve(declared, present), present);
    }

    @Override
    protected StreamInfo create(JetStreamManagement jetStream, StreamConfiguration declared)
            throws IOException, JetStreamApiException {
        requireNoPartitionedTwin(declared);
        if (!DefaultReplicas.appliesTo(declared)) {
            return jetStream.addStream(declared);
        }
        try {
            return DefaultReplicas.create(connection, options, declared);
        } catch (JetStreamApiException e) {
            // Another instance may have created the stream first, with a different replica count.
            StreamInfo other = e.getApiErrorCode() == ErrorCodes.STREAM_NAME_IN_USE ? find(jetStream, declared) : null;
            if (other == null || !differences(declared, other).isEmpty()) {
                throw e;
            }
            return other;
        }
    }

    @Override
    protected StreamInfo checked(StreamConfiguration declared, StreamInfo existing, Provision mode) {
        if (DefaultReplicas.appliesTo(declared)) {
            NatsClock clock = NatsClock.of(Producers.schedulerOf(connection));
            new MissingReplicas(connection, options, clock, String.valueOf(declared.getName())).check(existing, mode);
        }
        return existing;
    }

    /** Such a stream would take the messages of some publishers, and the partitions those of the others. */
    private void requireNoPartitionedTwin(StreamConfiguration declared) {
        String name = String.valueOf(declared.getName());
        if (Partitioning.in(declared) != null || name.startsWith("KV_") || name.startsWith("OBJ_")) {
            return;
        }
        for (Partitioning twin : new PartitionLookup(connection, options).allIfDisclosed()) {
            if (twin.stream().equals(name) || twin.overlaps(declared.getSubjects())) {
                throw new TopologyException(
                        "Stream '" + name + "' for " + declared.getSubjects()
                                + " cannot be provisioned, because stream '"
                                + twin.stream() + "' exists with " + twin + " and the subjects " + twin.filters()
                                + "; declare it with these partitions, or choose another name and other subjects",
                        describe(declared),
                        List.of(),
                        0,
                        null);
            }
        }
    }

    @Override
    protected StreamInfo update(JetStreamManagement jetStream, StreamConfiguration declared, StreamInfo existing)
            throws IOException, JetStreamApiException {
        return writer().changeStream(declared.getName(), now -> wanted(declared, now));
    }

    private StreamConfiguration wanted(StreamConfiguration declared, StreamInfo existing) {
        StreamConfiguration present = existing.getConfiguration();
        if (PartitionProvisioning.isSuperseded(declared, present)) {
            return present;
        }
        if (!present.getSubjects().containsAll(declared.getSubjects())) {
            requireNoPartitionedTwin(declared);
        }
        StreamConfiguration exact = updated(DefaultReplicas.resolve(declared, present), present);
        StreamConfiguration updated = overwrites() ? exact : new StreamUpdate(existing, exact, ofOtherStreams).merged();
        return DeclaredFields.areEqual(updated, present) ? present : updated;
    }

    static StreamConfiguration updated(StreamConfiguration declared, StreamConfiguration existing) {
        try {
            StreamConfiguration updated = StreamConfiguration.instance(DeclaredFields.over(existing, declared));
            return fitWindow(updated, declared);
        } catch (JsonParseException e) {
            throw DeclaredFields.unreadable(e);
        }
    }

    /** The server sets a default duplicate window, and rejects one that is longer than the declared max age. */
    private static StreamConfiguration fitWindow(StreamConfiguration updated, StreamConfiguration declared) {
        Duration age = updated.getMaxAge();
        Duration window = updated.getDuplicateWindow();
        Duration declaredWindow = declared.getDuplicateWindow();
        boolean isServers = declaredWindow == null || declaredWindow.isZero();
        boolean isTooLong = window != null && !age.isZero() && window.compareTo(age) > 0;
        return isServers && isTooLong
                ? StreamConfiguration.builder(updated).duplicateWindow(age).build()
                : updated;
    }
}
