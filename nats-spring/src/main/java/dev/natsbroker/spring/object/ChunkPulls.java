package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.bucket.BucketBudget;
import dev.natsbroker.spring.bucket.BucketTarget;
import dev.natsbroker.spring.bucket.ByteTurns;
import dev.natsbroker.spring.bucket.TemporaryConsumer;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.SharedDispatcher;
import dev.natsbroker.spring.client.pull.PullRequests;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.ObjectInfo;
import io.nats.client.support.NatsObjectStoreUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pulls an object's chunks from one ephemeral consumer, a few ahead of the reader. Each pull takes a turn of the {@link BucketBudget}, which
 * ends when its chunks have arrived, so a reader that pauses delays nobody. One thread reads at a time, and any thread may close.
 */
final class ChunkPulls {
    private static final int CHUNKS_AHEAD = 16;
    private static final long BYTES_AHEAD = 2 << 20;

    /** Half the time after which a server removes an idle consumer. A pull from a removed one would hold its turn in vain. */
    private static final Duration IDLE_MAX = Duration.ofMillis(2500);

    /** @param last the number of its last chunk */
    private record Pull(long last, CompletableFuture<Boolean> hasArrived) {}

    /** An empty element wakes a reader whose download was closed. */
    private final BlockingQueue<Optional<Message>> arrived = new LinkedBlockingQueue<>();

    private final Queue<Pull> pulls = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> isComplete = new CompletableFuture<>();
    private final String name = NUID.nextGlobal();
    private final BucketTarget target;
    private final Connection connection;
    private final ByteTurns turns;
    private final Duration timeout;
    private final String filter;
    private final long chunks;
    private final long chunkBytes;
    private final long batch;
    private final String inbox;
    private final Runnable unsubscribe;
    private volatile @Nullable TemporaryConsumer consumer;
    private volatile CompletableFuture<Boolean> idle = new CompletableFuture<>();
    private volatile boolean isClosed;
    private long sequence;
    private long requested;
    private long taken;

    /** In real time, as on the server. */
    private long pulledNanos;

    /** For the given number of chunks after a sequence of the stream. */
    ChunkPulls(BucketTarget target, ObjectInfo info, long chunks, long sequence) {
        this.target = target;
        this.connection = target.connection();
        this.turns = BucketBudget.of(connection).reads();
        this.timeout = connection.getOptions().getConnectionTimeout();
        this.filter = NatsObjectStoreUtil.toChunkPrefix(target.bucket()) + info.getNuid();
        this.chunks = chunks;
        this.chunkBytes = Math.max(1, info.getSize() / info.getChunks());
        this.batch = Math.max(1, Math.min(CHUNKS_AHEAD, BYTES_AHEAD / chunkBytes) / 2);
        this.sequence = sequence;
        this.inbox = connection.createInbox();
        this.unsubscribe = SharedDispatcher.subscribe(connection, inbox, null, this::onMessage);
        isComplete.thenRunAsync(unsubscribe, connection.getOptions().getExecutor()); // also if the reader never closes
    }

    /** Keeps up to two batches requested. Blocks until it is their turn. */
    void pull() throws IOException, JetStreamApiException, InterruptedException {
        while (!isClosed && requested < chunks && requested - taken <= batch && !mayBeRemoved()) {
            long count = Math.min(batch, chunks - requested);
            ByteTurns.Turn turn = requested == 0
                    ? createConsumer(count)
                    : turns.await(target.party(), () -> count * chunkBytes, timeout);
            if (isClosed || mayBeRemoved()) {
                turn.end(false);
                return;
            }
            try {
                send(count).whenComplete((hasArrived, failure) -> turn.end(Boolean.TRUE.equals(hasArrived)));
            } catch (RuntimeException e) {
                turn.end(false);
                throw e;
            }
        }
    }

    private boolean mayBeRemoved() {
        return requested > 0 && NatsClock.system().nanoTime() - pulledNanos > IDLE_MAX.toNanos();
    }

    private CompletableFuture<Boolean> send(long count) {
        removeWhenIdle();
        requested += count;
        pulledNanos = NatsClock.system().nanoTime();
        Pull pull = new Pull(requested, new CompletableFuture<>());
        pulls.add(pull);
        if (isClosed) {
            endPullsUpTo(Long.MAX_VALUE, false);
        }
        Duration patience = timeout.multipliedBy(count);
        String api = JetStreamApi.options(target.options(), JetStreamOptions.defaultOptions())
                .getPrefix();
        connection.publish(
                PullRequests.subjectOf(api, target.stream(), name),
                inbox,
                PullRequestOptions.builder((int) count)
                        .expiresIn(patience)
                        .build()
                        .serialize());
        return pull.hasArrived().completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Others may wait for the consumer's place, so a reader that pauses must not keep it. */
    private void removeWhenIdle() {
        idle.cancel(false);
        idle = new CompletableFuture<Boolean>().completeOnTimeout(true, 2 * IDLE_MAX.toNanos(), TimeUnit.NANOSECONDS);
        idle.thenRunAsync(this::removeConsumer, connection.getOptions().getExecutor());
    }

    private void removeConsumer() {
        idle.cancel(false);
        TemporaryConsumer created = consumer;
        if (created != null) {
            created.remove();
        }
    }

    /** Not before the turn of the first pull, because the server removes an idle consumer. */
    private ByteTurns.Turn createConsumer(long count) throws IOException, JetStreamApiException, InterruptedException {
        ConsumerConfiguration configuration = ConsumerConfiguration.builder()
                .name(name)
                .filterSubject(filter)
                .deliverPolicy(DeliverPolicy.ByStartSequence)
                .startSequence(sequence + 1)
                .ackPolicy(AckPolicy.None)
                .maxDeliver(1)
                .memStorage(true)
                .numReplicas(1)
                .build();
        TemporaryConsumer created =
                TemporaryConsumer.create(target, configuration, true, turns, () -> count * chunkBytes);
        consumer = created;
        if (isClosed) {
            created.remove();
        }
        return created.turn();
    }

    private void onMessage(Message message) {
        long number =
                message.isStatusMessage() ? Long.MAX_VALUE : message.metaData().consumerSequence();
        arrived.add(Optional.of(message));
        endPullsUpTo(number, true);
        if (number == chunks) {
            idle.complete(true);
            isComplete.complete(true);
        }
    }

    private void endPullsUpTo(long number, boolean hasArrived) {
        for (Pull pull = pulls.peek(); pull != null && pull.last() <= number; pull = pulls.peek()) {
            pulls.remove(pull);
            pull.hasArrived().complete(hasArrived);
        }
    }

    /** The next chunk; null if it is late or lost, or if the consumer is gone. */
    byte @Nullable [] next() throws InterruptedException {
        Optional<Message> next = taken == requested ? null : arrived.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        Message message = next == null ? null : next.orElse(null);
        if (message == null || message.isStatusMessage() || message.metaData().consumerSequence() != taken + 1) {
            return null;
        }
        taken++;
        sequence = message.metaData().streamSequence();
        return message.getData();
    }

    /** The stream sequence of the last chunk that was read. */
    long sequence() {
        return sequence;
    }

    void close() {
        isClosed = true;
        removeConsumer();
        unsubscribe.run();
        arrived.add(Optional.empty());
        endPullsUpTo(Long.MAX_VALUE, false);
    }
}
