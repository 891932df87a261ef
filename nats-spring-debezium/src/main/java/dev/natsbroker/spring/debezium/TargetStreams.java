package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.MessageKeys;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams that store the messages of a source, each looked up when its table first needs it. Used by one thread at a time; calls block. */
final class TargetStreams {
    private static final Logger log = LoggerFactory.getLogger(TargetStreams.class);

    /** @param partitioning null for an ordinary stream */
    private record Target(
            StreamConfiguration configuration, @Nullable Partitioning partitioning) {}

    private final JetStreamOperations jetStream;
    private final boolean deletesExpire;
    private final Map<String, Target> byTable = new HashMap<>();

    TargetStreams(JetStreamOperations jetStream, boolean deletesExpire) {
        this.jetStream = jetStream;
        this.deletesExpire = deletesExpire;
    }

    /** Fails if the message has no stream, or one that would drop or revive rows. */
    void requireFit(ChangeMessage message) {
        StreamConfiguration stream = targetOf(message).configuration();
        long perSubject = stream.getMaxMsgsPerSubject();
        if (perSubject > 0 && message.lacksKey()) {
            throw new NatsException(
                    "The rows on '" + message.table() + "' have no key and share one subject, of which stream '"
                            + stream.getName() + "' keeps only " + perSubject
                            + "; give the table a primary key or message.key.columns, or the stream no max-messages-per-subject");
        }
        if (deletesExpire && (perSubject != 1 || !stream.getAllowMessageTtl())) {
            throw new NatsException(
                    "With delete-ttl, stream '" + stream.getName()
                            + "' needs allow-message-ttl, and max-messages-per-subject: 1 so that no earlier change of a row outlives its delete");
        }
    }

    /** Whether it has a stream that keeps all messages of a subject, as rows without a key need. */
    static boolean needsNoKey(JetStreamOperations jetStream, ChangeMessage message) {
        Target target = jetStream.<@Nullable Target>execute(connection -> find(connection, message));
        return target != null && target.configuration().getMaxMsgsPerSubject() <= 0;
    }

    /** The headers of the last message on the subject of this one; null if there is none. */
    @Nullable
    Headers lastOnSubjectOf(ChangeMessage message) {
        for (String stream : streamsOf(message)) {
            Headers last = lastIn(stream, message);
            if (last != null) {
                return last;
            }
        }
        return null;
    }

    private @Nullable Headers lastIn(String stream, ChangeMessage message) {
        return jetStream.<@Nullable Headers>execute(connection -> {
            try {
                return management(connection)
                        .getLastMessage(stream, message.subject())
                        .getHeaders();
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == ErrorCodes.NO_MESSAGE
                        || e.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND) {
                    return null;
                }
                throw e;
            }
        });
    }

    /** Empty for a stream that is gone, whose tables may no longer be captured, and for one without a leader, which may answer from an old copy. */
    static Optional<StreamInfo> infoOf(JetStreamOperations jetStream, String stream) {
        return jetStream.execute(connection -> {
            try {
                StreamInfo info = management(connection).getStreamInfo(stream);
                ClusterInfo cluster = info.getClusterInfo();
                return cluster == null || cluster.getLeader() != null ? Optional.of(info) : Optional.empty();
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /** One that ends before the sequence that it has given a change. Empty if that cannot be told now; the next change shows it too. */
    static Optional<String> rewound(JetStreamOperations jetStream, Map<String, Long> ends) {
        try {
            return ends.entrySet().stream()
                    .filter(end -> infoOf(jetStream, end.getKey())
                            .filter(info -> info.getStreamState().getLastSequence() < end.getValue())
                            .isPresent())
                    .map(Map.Entry::getKey)
                    .findFirst();
        } catch (NatsException e) {
            log.debug("The streams {} cannot be looked at now", ends.keySet(), e);
            return Optional.empty();
        }
    }

    /** The stream of its table, or all partitions of that; none if it has no stream. */
    List<String> allStreamsOf(ChangeMessage message) {
        Target target = findTarget(message);
        if (target == null) {
            return List.of();
        }
        return target.partitioning() == null
                ? streamsOf(message)
                : target.partitioning().streams();
    }

    /** An operator may have mended a stream. */
    void forget() {
        byTable.clear();
    }

    /** Its stream or partition, and then those that had its key before partitions were added. */
    List<String> streamsOf(ChangeMessage message) {
        Target target = targetOf(message);
        Partitioning partitioning = target.partitioning();
        if (partitioning == null) {
            return List.of(String.valueOf(target.configuration().getName()));
        }
        String key = message.messageKey();
        Headers headers = key == null ? null : new Headers().put(MessageKeys.WIRE_HEADER, MessageKeys.encode(key));
        String dividedBy =
                Objects.requireNonNullElse(partitioning.keyOf(message.subject(), headers), message.subject());
        int number = partitioning.partitionOf(dividedBy);
        List<String> streams = new ArrayList<>(List.of(partitioning.streamOf(number)));
        while (partitioning.history().hasParent(number)) {
            number = partitioning.history().parentOf(number);
            streams.add(partitioning.streamOf(number));
        }
        return streams;
    }

    private Target targetOf(ChangeMessage message) {
        Target target = findTarget(message);
        if (target == null) {
            throw new NatsException(
                    "No stream has the subjects '" + message.table() + ".*'; declare one below nats.jetstream.streams");
        }
        return target;
    }

    private @Nullable Target findTarget(ChangeMessage message) {
        return byTable.computeIfAbsent(
                message.table(), table -> jetStream.<@Nullable Target>execute(connection -> find(connection, message)));
    }

    private static @Nullable Target find(Connection connection, ChangeMessage message)
            throws IOException, JetStreamApiException {
        JetStreamManagement streams = management(connection);
        List<String> names = streams.getStreamNames(message.subject());
        if (!names.isEmpty()) {
            return new Target(streams.getStreamInfo(names.get(0)).getConfiguration(), null);
        }
        List<Partitioning> partitioned = new PartitionLookup(connection, JetStreamApi.optionsOf(connection))
                .overlapping(List.of(message.subject()));
        if (partitioned.isEmpty()) {
            return null;
        }
        Partitioning partitioning = partitioned.get(0);
        Producers.routesOf(connection).confirm(partitioning);
        return new Target(streams.getStreamInfo(partitioning.streamOf(0)).getConfiguration(), partitioning);
    }

    private static JetStreamManagement management(Connection connection) throws IOException {
        return connection.jetStreamManagement(JetStreamApi.optionsOf(connection));
    }
}
