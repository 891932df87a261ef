package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks a server how streams are partitioned. Its methods block, and throw as those of the client library do. */
public final class PartitionLookup {
    /** How often a running application asks whether its streams have got partitions. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(PartitionLookup.class);

    /** So many partitions are asked in turn if the first has no leader. */
    private static final int ASKED_MAX = 6;

    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(1);

    private final Connection connection;
    private final JetStreamOptions options;
    private final Set<String> denied = ConcurrentHashMap.newKeySet();

    public PartitionLookup(Connection connection, JetStreamOptions options) {
        this.connection = connection;
        this.options = options;
    }

    /** The partitioning of the stream that applications know by this name; null if there is none, or its creation has not ended. */
    public @Nullable Partitioning find(String stream) throws IOException, JetStreamApiException {
        try {
            return ask(options, stream, 0);
        } catch (IOException | JetStreamApiException unavailable) {
            Partitioning known = wasDenied(stream) ? null : askOthers(stream);
            if (known == null) {
                throw unavailable;
            }
            return known;
        }
    }

    /** Like {@link #find}, for a stream that has had no partitions so far. Until it has, that takes no permission to ask for them. */
    public @Nullable Partitioning findSuccessor(String stream) throws IOException, JetStreamApiException {
        return PartitionState.RETIRED.holdsFor(infoOf(stream)) ? find(stream) : null;
    }

    /** The numbers of all that a reader consumes: the retired stream while it exists, and the partitions. */
    public List<Integer> partsOf(Partitioning stream) throws IOException, JetStreamApiException {
        boolean hasRetired = stream.history().beganUndivided() && infoOf(stream.stream()) != null;
        return IntStream.range(hasRetired ? Partitioning.UNDIVIDED : 0, stream.count())
                .boxed()
                .toList();
    }

    /** Like {@link #find}, and also null if the connection has no JetStream, or its user may not ask. */
    @Nullable
    Partitioning findIfOffered(String stream) throws IOException, JetStreamApiException {
        if (denied.contains(stream)) {
            return null;
        }
        try {
            return find(stream);
        } catch (IOException | JetStreamApiException e) {
            if (wasDenied(stream)) {
                denied.add(stream);
                log.warn(
                        "A connection publishes as if stream '{}' had no partitions. If it is meant to reach that stream, permit its user to publish to {}",
                        stream,
                        subjectToFind(stream));
            } else if (mayHaveJetStream()) {
                throw e;
            }
            return null;
        }
    }

    private boolean mayHaveJetStream() {
        try {
            connection.jetStreamManagement(impatient()).getAccountStatistics();
            return true;
        } catch (JetStreamApiException e) {
            return e.getApiErrorCode() != ErrorCodes.NOT_ENABLED_FOR_ACCOUNT;
        } catch (IOException e) {
            return !options.isDefaultPrefix() || connection.getServerInfo().isJetStreamAvailable();
        }
    }

    /** The subject on which {@link #find} asks first. */
    String subjectToFind(String stream) {
        return options.getPrefix() + "STREAM.INFO." + Partitioning.streamOf(stream, 0);
    }

    /** Whether the user may not ask for the stream. A server tells that only by an error on the connection. */
    public boolean wasDenied(String stream) {
        return Denials.wasRequestDenied(connection, "STREAM.INFO." + Partitioning.streamOf(stream, 0));
    }

    private @Nullable Partitioning askOthers(String stream) {
        for (int number = 1; number < ASKED_MAX && !Thread.currentThread().isInterrupted(); number++) {
            try {
                return ask(impatient(), stream, number);
            } catch (IOException | JetStreamApiException e) {
                // the next may have a leader
            }
        }
        return null;
    }

    private @Nullable Partitioning ask(JetStreamOptions with, String stream, int number)
            throws IOException, JetStreamApiException {
        StreamInfo info = infoOf(with, Partitioning.streamOf(stream, number));
        // Prepared partitions count from the switch on, when no other stream has their subjects any more.
        boolean isUnused = PartitionState.PREPARED.holdsFor(info)
                && (number > 0 || PartitionState.OPEN.holdsFor(infoOf(with, stream)));
        Partitioning found = info == null || isUnused ? null : Partitioning.in(info.getConfiguration());
        return found != null && found.stream().equals(stream) ? found : null;
    }

    /** One stream of the server; null if it is missing. */
    public @Nullable StreamInfo infoOf(String name) throws IOException, JetStreamApiException {
        return infoOf(options, name);
    }

    private @Nullable StreamInfo infoOf(JetStreamOptions with, String name) throws IOException, JetStreamApiException {
        try {
            return connection.jetStreamManagement(with).getStreamInfo(name);
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** The partitioned streams with a subject that overlaps one of these. The server finds no stream for such subjects. */
    public List<Partitioning> overlapping(List<String> subjects) throws IOException, JetStreamApiException {
        return all(options).stream().filter(each -> each.overlaps(subjects)).toList();
    }

    /** All partitioned streams; none if the server does not tell soon, as to a user who may only ask about its own streams. */
    public List<Partitioning> allIfDisclosed() {
        try {
            return all(impatient());
        } catch (IOException | JetStreamApiException e) {
            return List.of();
        }
    }

    private List<Partitioning> all(JetStreamOptions with) throws IOException, JetStreamApiException {
        List<Partitioning> found = new ArrayList<>();
        for (String name : candidates(with)) {
            Partitioning each = findIfPermitted(name);
            if (each != null) {
                found.add(each);
            }
        }
        return found;
    }

    /** The names that may be those of partitioned streams. */
    public List<String> candidates() throws IOException, JetStreamApiException {
        return candidates(options);
    }

    private List<String> candidates(JetStreamOptions with) throws IOException, JetStreamApiException {
        return connection.jetStreamManagement(with).getStreamNames("*.0.>").stream()
                .filter(name -> name.endsWith("-0"))
                .map(name -> name.substring(0, name.length() - 2))
                .filter(name -> !denied.contains(name))
                .toList();
    }

    /** The streams of others must not stop a user who may only ask for its own. */
    private @Nullable Partitioning findIfPermitted(String stream) throws IOException, JetStreamApiException {
        try {
            return find(stream);
        } catch (IOException e) {
            if (!wasDenied(stream)) {
                throw e;
            }
            denied.add(stream);
            return null;
        }
    }

    private JetStreamOptions impatient() {
        return JetStreamOptions.builder(options).requestTimeout(TIMEOUT_MAX).build();
    }
}
