package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/**
 * Keeps the order of each key for one consumer of a stream that has got partitions: a new partition is read only when the consumer has finished what its
 * parent had at the change. Thread-safe.
 */
public final class ReadOrder {
    private static final Logger log = LoggerFactory.getLogger(ReadOrder.class);

    /** How far a reader has come. */
    public interface Progress {
        /** Whether no message of a stream up to this sequence remains for it. */
        boolean hasFinished(String stream, long sequence) throws IOException, JetStreamApiException;
    }

    private final Partitioning stream;
    private final PartitionLookup server;
    private final Progress progress;
    private final Set<Integer> readable = ConcurrentHashMap.newKeySet();

    public ReadOrder(Partitioning stream, PartitionLookup server, Progress progress) {
        this.stream = stream;
        this.server = server;
        this.progress = progress;
    }

    /** That of a durable consumer, in all instances. {@code ifMissing} is the answer for a stream without it. */
    public static Progress ofConsumer(
            Connection connection, JetStreamOptions options, String consumer, boolean ifMissing) {
        return (stream, sequence) -> {
            try {
                return hasFinished(connection.jetStreamManagement(options).getConsumerInfo(stream, consumer), sequence);
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() == ErrorCodes.CONSUMER_NOT_FOUND) {
                    return ifMissing;
                }
                throw e;
            }
        };
    }

    private static boolean hasFinished(ConsumerInfo consumer, long sequence) {
        if (!isFromLeader(consumer.getClusterInfo())) {
            return false;
        }
        // A message that is deferred behind its key lies before the last delivered one, and awaits no acknowledgement
        // yet.
        return consumer.getNumAckPending() > 0 || JsonValueUtils.readLong(consumer.getJv(), "num_deferred", 0) > 0
                ? consumer.getAckFloor().getStreamSequence() >= sequence
                : consumer.getNumPending() == 0 || consumer.getDelivered().getStreamSequence() >= sequence;
    }

    /** The numbers in any other answer may be outdated, or all 0. */
    public static boolean isFromLeader(@Nullable ClusterInfo cluster) {
        return cluster == null || StringUtils.hasLength(cluster.getLeader());
    }

    /** Does not ask the server. */
    public boolean isReadable(int number) {
        return !stream.history().hasParent(number) || readable.contains(number);
    }

    /** Asks the server whether a partition has become readable. Without an answer, it has not. Blocks. */
    public boolean check(int number) {
        try {
            if (!isReadable(number) && check(stream.history().parentOf(number)) && hasFinishedParentOf(number)) {
                readable.add(number);
            }
        } catch (IOException | JetStreamApiException e) {
            log.debug("It is not known whether '{}' may be read", stream.streamOf(number), e);
        }
        return isReadable(number);
    }

    private boolean hasFinishedParentOf(int number) throws IOException, JetStreamApiException {
        StreamInfo partition = server.infoOf(stream.streamOf(number));
        if (partition == null || !PartitionState.OPEN.holdsFor(partition)) {
            return false;
        }
        int parent = stream.history().parentOf(number);
        if (parent == Partitioning.UNDIVIDED) {
            return server.infoOf(stream.stream()) == null || progress.hasFinished(stream.stream(), Long.MAX_VALUE);
        }
        return progress.hasFinished(stream.streamOf(parent), PartitionState.boundaryOf(partition.getConfiguration()));
    }

    /** For a reader that has gone back. */
    public void reset() {
        readable.clear();
    }
}
