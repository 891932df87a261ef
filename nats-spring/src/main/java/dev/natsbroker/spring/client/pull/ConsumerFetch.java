package dev.natsbroker.spring.client.pull;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadableStreams;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamStatusCheckedException;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One call of {@code JetStreamOperations.fetch}, from a stream or from all its partitions. Owned by the calling thread. */
public final class ConsumerFetch {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Connection connection;
    private final String consumer;
    private final int turn;
    private final NatsClock clock;
    private final List<Message> received = new ArrayList<>();
    private @Nullable Exception failure;

    /** @param turn differs between calls, so that each partition is asked first in turn */
    public ConsumerFetch(Connection connection, String consumer, int turn, NatsClock clock) {
        this.connection = connection;
        this.consumer = consumer;
        this.turn = turn;
        this.clock = clock;
    }

    /** Throws what the client library does, as a {@code ConnectionCallback} may. */
    public List<Message> from(String stream, PullRequestOptions request) throws Exception {
        PartitionLookup server = new PartitionLookup(connection, JetStreamApi.optionsOf(connection));
        Partitioning successor = server.findSuccessor(stream);
        if (successor != null) {
            fromPartitions(successor, request);
            return received;
        }
        try {
            pull(stream, request);
        } catch (JetStreamApiException e) {
            Partitioning partitioning = e.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND ? server.find(stream) : null;
            if (partitioning == null) {
                throw e;
            }
            fromPartitions(partitioning, request);
        }
        return received;
    }

    /** A request that waited at one partition would miss the messages of the others, and several could bring more than were asked for. */
    private void fromPartitions(Partitioning partitioning, PullRequestOptions request) throws Exception {
        long deadline = clock.deadlineAfter(Objects.requireNonNullElse(request.getExpiresIn(), Duration.ZERO));
        int wanted = request.getBatchSize();
        List<String> answering =
                new ReadableStreams(connection, JetStreamApi.optionsOf(connection), consumer).of(partitioning);
        Collections.rotate(answering, -Math.floorMod(turn, Math.max(1, answering.size())));
        askEach(answering, wanted);
        while (received.size() < wanted && !answering.isEmpty() && !clock.hasPassed(deadline)) {
            clock.sleep(Collections.min(List.of(PAUSE, clock.timeUntil(deadline))));
            askEach(answering, wanted);
        }
        if (received.isEmpty() && failure != null) {
            throw failure;
        }
    }

    /** A partition that fails is not asked again. Its failure is thrown only if the others have nothing, or if it is asked first and is refused for good. */
    private void askEach(List<String> partitions, int wanted) throws JetStreamApiException, InterruptedException {
        for (Iterator<String> each = partitions.iterator(); each.hasNext() && received.size() < wanted; ) {
            try {
                pull(
                        each.next(),
                        PullRequestOptions.noWait(wanted - received.size()).build());
            } catch (IOException | JetStreamStatusCheckedException | JetStreamApiException e) {
                if (received.isEmpty()
                        && e instanceof JetStreamApiException refusal
                        && !ErrorCodes.isTemporary(refusal.getErrorCode(), refusal.getApiErrorCode())) {
                    throw refusal;
                }
                failure = e;
                each.remove();
            }
        }
    }

    private void pull(String stream, PullRequestOptions request)
            throws IOException, JetStreamApiException, JetStreamStatusCheckedException, InterruptedException {
        // names a missing stream or consumer, which a pull request would not
        connection.getConsumerContext(stream, consumer);
        try (SinglePull pull = new SinglePull(connection, stream, consumer, request)) {
            for (Message message = pull.next(); message != null; message = pull.next()) {
                received.add(message);
            }
        }
    }
}
