package dev.natsbroker.spring.listener.jetstream.partition;

import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.StreamNotFoundException;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.StreamProvisioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out what the name of a listener's stream stands for, and creates a declared stream that is missing. Stateless; calls block. */
public final class StreamFinder {
    private final Connection connection;
    private final String name;
    private final Function<String, @Nullable StreamConfiguration> definitions;
    private final JetStreamOptions options;
    private final StreamProvisioning streams;

    /** Either an ordinary stream or a partitioned one. */
    public record Found(
            @Nullable StreamInfo plain, @Nullable Partitioning partitioning) {}

    public StreamFinder(
            Connection connection,
            String name,
            Function<String, @Nullable StreamConfiguration> definitions,
            JetStreamOptions options) {
        this.connection = connection;
        this.name = name;
        this.definitions = definitions;
        this.options = options;
        this.streams = new StreamProvisioning(connection, options, Provision.CREATE);
    }

    /**
     * The stream. Of an existing partitioned one, not every partition is looked at, so that one without a leader holds up no other.
     *
     * @throws StreamNotFoundException if it is missing and not declared
     */
    public Found find() {
        Found found = findOrCreate();
        // The application may publish there too, and a core publish to the plain subject would be lost without an
        // error.
        PartitionRoutes routes = Producers.routesOf(connection);
        Partitioning partitioning = found.partitioning();
        if (partitioning == null) {
            routes.forget(name);
        } else {
            routes.confirm(partitioning);
        }
        return found;
    }

    /** The names of the streams that take its messages now. Creates nothing, and fails if partitions break the rules. */
    public List<String> existing(PartitionRules rules) {
        StreamInfo plain = streams.find(name);
        if (PartitionState.OPEN.holdsFor(plain)) {
            return List.of(name);
        }
        StreamConfiguration declared = definitions.apply(name);
        boolean isYetToBeCreated = plain == null && declared != null && Partitioning.declaredBy(declared) == null;
        Partitioning partitioning = isYetToBeCreated ? null : lookUp();
        if (partitioning == null) {
            return List.of();
        }
        rules.check(partitioning);
        return partitioning.streams();
    }

    private Found findOrCreate() {
        StreamInfo existing = streams.find(name);
        if (existing != null) {
            return plainOrSuccessor(existing);
        }
        StreamConfiguration declared = definitions.apply(name);
        if (declared == null) {
            return new Found(null, undeclared());
        }
        Partitioning wanted = Partitioning.declaredBy(declared);
        return wanted == null ? provisionPlain(declared) : new Found(null, provision(declared, wanted));
    }

    private Found plainOrSuccessor(StreamInfo existing) {
        Partitioning successor = PartitionState.RETIRED.holdsFor(existing) ? lookUp() : null;
        return new Found(successor == null ? existing : null, successor);
    }

    private Found provisionPlain(StreamConfiguration declared) {
        StreamInfo plain =
                new PartitionProvisioning(connection, options, Provision.CREATE).provisionUndivided(declared);
        return new Found(plain, plain == null ? undeclared() : null);
    }

    /** See {@link PartitionLookup#partsOf}. */
    public List<Integer> partsOf(Partitioning partitioning) {
        return new PartitionProvisioning(connection, options, Provision.NONE).partsOf(partitioning);
    }

    private Partitioning undeclared() {
        Partitioning existing = lookUp();
        if (existing == null) {
            throw new StreamNotFoundException(
                    "Stream '" + name + "' does not exist, and the application does not declare it; create"
                            + " it (nats stream add " + name + "), or declare a bean of type"
                            + " StreamConfiguration with this name",
                    name,
                    null);
        }
        return existing;
    }

    private Partitioning provision(StreamConfiguration declared, Partitioning wanted) {
        Partitioning existing = lookUp();
        if (existing == null) {
            new PartitionProvisioning(connection, options, Provision.CREATE).provision(declared, wanted);
            return wanted;
        }
        if (!existing.serves(wanted)) {
            throw new IllegalArgumentException(wanted.describeConflictWith(existing));
        }
        return existing;
    }

    private @Nullable Partitioning lookUp() {
        PartitionLookup lookup = new PartitionLookup(connection, options);
        String what = "Looking for partitions of stream '" + name + "'";
        try {
            return lookup.find(name);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused(what, e);
        } catch (IOException e) {
            if (lookup.wasDenied(name)) {
                return null;
            }
            throw JetStreamFailures.unanswered(what, JetStreamApi.bind(connection, options), e);
        }
    }

    /** One partition; null if it is missing, or no longer belongs to a stream that is divided in this way. */
    @Nullable
    public StreamInfo findPartition(Partitioning partitioning, int number) {
        StreamInfo existing = streams.find(partitioning.streamOf(number));
        if (number == Partitioning.UNDIVIDED) {
            return PartitionState.RETIRED.holdsFor(existing) ? existing : null;
        }
        Partitioning stated = existing == null ? null : Partitioning.in(existing.getConfiguration());
        return stated != null && (partitioning.serves(stated) || stated.succeeds(partitioning)) ? existing : null;
    }

    /** Whether a stream has this subject; null if the server does not tell. */
    @Nullable
    Boolean isCaptured(String subject) {
        try {
            return !connection
                    .jetStreamManagement(options)
                    .getStreamNames(subject)
                    .isEmpty();
        } catch (IOException | JetStreamApiException e) { // a request that the user may not send gets no response
            return null;
        }
    }

    public static JetStreamException missing(Partitioning partitioning, int number) {
        return new JetStreamException(
                "Stream '" + partitioning.stream() + "' has " + partitioning + ", but '" + partitioning.streamOf(number)
                        + "' is missing or is not one of them; restore it from a backup, or start the application that declares"
                        + " the stream once with nats.jetstream.provision=update to create it empty",
                JetStreamFailures.STREAM_NOT_FOUND,
                null);
    }
}
