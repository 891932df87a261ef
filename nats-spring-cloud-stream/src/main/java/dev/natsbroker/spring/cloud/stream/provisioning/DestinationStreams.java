package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.producer.PartitionRouter;
import dev.natsbroker.spring.cloud.stream.properties.NatsBinderProperties;
import dev.natsbroker.spring.core.ConnectionCallback;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.DefaultReplicas;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.StreamProvisioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.stream.provisioning.ProvisioningException;

/** Finds the streams that capture the subjects of destinations, and creates missing ones. Its calls block. Thread-safe. */
final class DestinationStreams {
    private static final Logger log = LoggerFactory.getLogger(DestinationStreams.class);

    private final JetStreamOperations jetStream;
    private final NatsBinderProperties.Stream defaults;
    private final Map<String, Partitioning> partitioned = new ConcurrentHashMap<>();

    DestinationStreams(JetStreamOperations jetStream, NatsBinderProperties.Stream defaults) {
        this.jetStream = jetStream;
        this.defaults = defaults;
    }

    /**
     * The name of the stream, which exists when this returns.
     *
     * @throws ProvisioningException if there is none and it may not be created, or the choice is ambiguous
     */
    String require(StreamWish wish) {
        return TemporaryFailures.retry(() -> findOrCreate(wish));
    }

    /**
     * Requires the stream of an output whose subject matches a wildcard input of the application.
     *
     * @throws ProvisioningException also if the subject would get a stream which that input does not read
     */
    String requireWithin(StreamWish output, StreamWish input) {
        if (output.named() == null
                && output.mayCreate()
                && TemporaryFailures.retry(() -> having(output)).isEmpty()) {
            String read = require(input);
            if (TemporaryFailures.retry(() -> having(output)).isEmpty()) {
                throw new ProvisioningException(
                        "No stream has destination '" + output.subject() + "', and the input binding of '"
                                + input.subject() + "' would miss a new one, because it reads stream '" + read
                                + "'; add the subject to that stream");
            }
        }
        return require(output);
    }

    private List<String> having(StreamWish wish) {
        return ask(wish, connection -> {
            List<String> names =
                    new ArrayList<>(connection.jetStreamManagement().getStreamNames(wish.subject()));
            if (!wish.letters() && (names.isEmpty() || wish.hasWildcards())) {
                for (Partitioning found : PartitionRouter.of(connection).discover(wish.subject())) {
                    partitioned.put(found.stream(), found);
                    names.removeAll(found.streams());
                    names.add(found.stream());
                }
            }
            return names;
        });
    }

    /** How a stream that was {@linkplain #require required} is partitioned; null if it is not. */
    @Nullable
    Partitioning partitioningOf(String stream) {
        return partitioned.get(stream);
    }

    /** Distinguishes a missing response, which may be temporary, from a server without JetStream. */
    private <T> T ask(StreamWish wish, ConnectionCallback<T> request) {
        return jetStream.execute(connection -> {
            try {
                return request.doWith(connection);
            } catch (IOException e) {
                throw JetStreamFailures.unanswered("Looking for the stream of '" + wish.subject() + "'", connection, e);
            }
        });
    }

    private String findOrCreate(StreamWish wish) {
        if (wish.named() != null && wish.provision() == Provision.NONE) {
            ask(wish, connection -> PartitionRouter.of(connection).routes().all())
                    .forEach(declared -> partitioned.put(declared.stream(), declared));
            return wish.named();
        }
        List<String> having = having(wish);
        if (wish.named() == null
                && having.size() == 1
                && !wish.letters()
                && wish.hasWildcards()
                && partitioningOf(having.get(0)) == null) {
            ask(wish, connection -> widen(connection, having.get(0), wish));
        }
        if (wish.named() == null ? having.size() == 1 : having.contains(wish.named())) {
            return wish.named() == null ? having.get(0) : wish.named();
        }
        if (wish.letters() && !having.isEmpty()) {
            return having.get(0);
        }
        if (!having.isEmpty()) {
            throw elsewhere(wish, having);
        }
        if (!wish.mayCreate()) {
            throw new ProvisioningException("No stream has destination '" + wish.subject()
                    + "'; create one, or set provision to create (it is "
                    + wish.provision().name().toLowerCase(Locale.ROOT) + ")");
        }
        jetStream.execute(connection -> provision(connection, wish));
        return wish.name();
    }

    /**
     * Adds all of the input's subjects to a stream that the binder created for one output. Otherwise later outputs would get streams that the
     * input does not read.
     */
    private StreamConfiguration widen(Connection connection, String name, StreamWish wish)
            throws IOException, JetStreamApiException {
        JetStreamManagement streams = connection.jetStreamManagement();
        StreamConfiguration existing = streams.getStreamInfo(name).getConfiguration();
        List<String> subjects = existing.getSubjects();
        if (subjects.size() != 1
                || !name.equals(Names.stream(subjects.get(0)))
                || !WildcardInputs.covers(wish.subject(), subjects.get(0))) {
            return existing;
        }
        if (!wish.mayCreate()) {
            log.warn("Destination '{}' is read from stream '{}', which has only {}", wish.subject(), name, subjects);
            return existing;
        }
        log.info("Stream '{}' gets the subjects '{}' of an input binding", name, wish.subject());
        return streams.updateStream(StreamConfiguration.builder(existing)
                        .subjects(wish.subject())
                        .build())
                .getConfiguration();
    }

    private static ProvisioningException elsewhere(StreamWish wish, List<String> having) {
        return new ProvisioningException(
                wish.named() == null
                        ? "Destination '" + wish.subject() + "' is in several streams, " + having
                                + "; name one of them by the binding's property 'stream', or list the destinations one by"
                                + " one, separated by commas"
                        : "Destination '" + wish.subject() + "' is in stream " + having + ", not in '" + wish.named()
                                + "' as the binding's property 'stream' says; correct or remove it, or set provision to none if that"
                                + " one has copies");
    }

    private StreamInfo provision(Connection connection, StreamWish wish) {
        StreamProvisioning streams =
                new StreamProvisioning(connection, JetStreamApi.optionsOf(connection), wish.provision());
        StreamInfo existing = streams.find(wish.name());
        if (existing == null) {
            return streams.provision(definition(wish));
        }
        if (!wish.provision().mayUpdate()) {
            throw new ProvisioningException("Stream '" + wish.name() + "' has the subjects "
                    + existing.getConfiguration().getSubjects() + ", not destination '" + wish.subject()
                    + "'; add it, name another stream by the binding's property 'stream', or set provision to update");
        }
        return streams.provision(StreamConfiguration.builder(existing.getConfiguration())
                .addSubjects(wish.subjects())
                .build());
    }

    /** The configuration of a stream that the binder creates. */
    StreamConfiguration definition(StreamWish wish) {
        StreamConfiguration.Builder stream = StreamConfiguration.builder()
                .name(wish.name())
                .subjects(wish.subjects())
                .storageType(defaults.getStorage())
                .replicas(defaults.getReplicas())
                .retentionPolicy(wish.letters() ? RetentionPolicy.Limits : defaults.getRetention())
                .allowDirect(true);
        if (defaults.getMaxAge() != null && !wish.letters()) {
            stream.maxAge(defaults.getMaxAge());
        }
        return defaults.hasReplicas() ? stream.build() : DefaultReplicas.of(stream.build());
    }
}
