package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.StreamNotFoundException;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.partition.PartitionRules;
import dev.natsbroker.spring.listener.jetstream.partition.StreamFinder;
import dev.natsbroker.spring.listener.jetstream.queue.Handling;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerParts;
import dev.natsbroker.spring.listener.jetstream.source.Capacity;
import dev.natsbroker.spring.listener.jetstream.source.HandlingRate;
import dev.natsbroker.spring.listener.jetstream.source.PullShares;
import dev.natsbroker.spring.partition.PartitionFollower;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadOrder;
import io.nats.client.Connection;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of one run of a listener: one, or one for each partition. It begins with a feed for the stream's own name, and replaces its feeds whenever
 * one of them finds that the name stands for something else.
 *
 * <p>Thread-safe. The lock guards that replacement, and is never taken under the lock of a feed.
 */
final class Feeds implements ConsumerFeed.Run, PartitionFollower.Reader {
    private static final int OPENED_AT_A_TIME = 16;
    private static final int NAMED_MAX = 12;

    private final ListenerParts parts;
    private final ConsumerFeed.Shared shared;
    private final StreamFinder finder;
    private final PartitionRules rules;
    private final PartitionLookup server;
    private final PartitionFollower follower;
    private final PullShares shares;
    private final Runnable onOpened;

    /** The listener's executor need not have a thread for each partition, and one that cannot be reached must not keep the others waiting. */
    private final FreshThreads setUp;

    private final Object lock = new Object();
    private volatile List<ConsumerFeed> all;
    private volatile boolean paused;
    private volatile boolean stopped;

    /** Whether {@link #start} opens the feeds that replace the first, so that their failures reach its caller. */
    private volatile boolean isStarting;

    Feeds(ListenerParts parts, Connection connection, Handlers handlers, Handling handling, Runnable onOpened) {
        ListenerSettings settings = parts.settings();
        Capacity capacity = new Capacity(
                settings.prefetch(),
                settings.concurrency(),
                handlers.batch() == null ? 0 : settings.batchSize(),
                parts.counters().inFlight,
                parts.hasDefaultPrefetch()
                        ? new HandlingRate(
                                parts.counters().finished, parts.clock().nanoTime())
                        : null);
        if (!settings.progress() || !JetStreamConsumption.isAcknowledged(parts.consumer(), settings)) {
            capacity.holdAtMostPrefetch();
        }
        this.parts = parts;
        this.shared = new ConsumerFeed.Shared(parts, connection, handlers, handling, capacity, this);
        this.rules = JetStreamConsumption.partitionRules(parts.consumer(), parts.settings());
        this.finder = new StreamFinder(
                connection,
                parts.consumer().stream(),
                parts.streams()::find,
                parts.settings().jetStreamOptions());
        this.server = new PartitionLookup(connection, settings.jetStreamOptions());
        this.follower = new PartitionFollower(
                settings.id(), parts.consumer().stream(), this, server, Producers.routesOf(connection), parts.clock());
        this.shares = new PullShares(capacity);
        this.onOpened = onOpened;
        this.setUp = new FreshThreads("nats-js-" + parts.settings().id() + "-setup-");
        this.all = List.of(new ConsumerFeed(shared, null));
    }

    @Override
    public List<ConsumerFeed> all() {
        return all;
    }

    /**
     * Opens the feeds; those that cannot be opened yet go on trying if the policy allows it.
     *
     * @throws RuntimeException if it does not, or they can never be opened
     */
    void start() {
        ConsumerFeed whole = all.get(0);
        isStarting = true;
        RuntimeException failure = tryToOpen(whole);
        isStarting = false;
        if (failure != null) {
            retryOrThrow(Map.of(whole, failure), false);
        } else if (whole.hasEnded()) {
            List<ConsumerFeed> partitions = all;
            Map<ConsumerFeed, RuntimeException> failures = openTogether(partitions);
            retryOrThrow(failures, failures.size() < partitions.size());
            checkWaiting();
        }
    }

    private static @Nullable RuntimeException tryToOpen(ConsumerFeed feed) {
        try {
            feed.open();
            return null;
        } catch (RuntimeException e) {
            return e;
        }
    }

    private Map<ConsumerFeed, RuntimeException> openTogether(List<ConsumerFeed> feeds) {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(feeds.size(), OPENED_AT_A_TIME), setUp);
        try {
            Map<ConsumerFeed, RuntimeException> failures = new ConcurrentHashMap<>();
            CompletableFuture.allOf(feeds.stream()
                            .map(feed -> CompletableFuture.runAsync(() -> noteIfFailed(feed, failures), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            return failures;
        } finally {
            threads.shutdown();
        }
    }

    private static void noteIfFailed(ConsumerFeed feed, Map<ConsumerFeed, RuntimeException> failures) {
        RuntimeException failure = tryToOpen(feed);
        if (failure != null) {
            failures.put(feed, failure);
        }
    }

    /** While others work, a partition that is unavailable is retried under every policy. */
    private void retryOrThrow(Map<ConsumerFeed, RuntimeException> failures, boolean othersAreOpen) {
        boolean retries = parts.settings().startupFailurePolicy() == StartupFailurePolicy.RETRY;
        for (RuntimeException failure : failures.values()) {
            if (!(failure instanceof NatsException known && (retries || (othersAreOpen && isOutage(known))))) {
                throw failure;
            }
        }
        failures.forEach(ConsumerFeed::retryAfter);
    }

    private static boolean isOutage(NatsException failure) {
        return JetStreamFailures.isTemporary(failure)
                || (failure instanceof JetStreamException refused
                        && refused.getErrorCode() == ErrorCodes.STREAM_OFFLINE);
    }

    @Override
    public @Nullable StreamInfo streamOf(ConsumerFeed feed) {
        ConsumerFeed.Partition partition = feed.partition();
        StreamInfo known = partition == null ? null : finder.findPartition(partition.of(), partition.number());
        if (known != null) {
            return known;
        }
        synchronized (lock) {
            if (feed.hasEnded()) {
                return null;
            }
            return partition == null ? findWhole() : findAgain(partition);
        }
    }

    private @Nullable StreamInfo findWhole() {
        StreamFinder.Found found = finder.find();
        if (found.partitioning() != null) {
            replaceBy(found.partitioning());
        } else {
            parts.onStreams().accept(List.of(parts.consumer().stream()));
            checkDeadLetters(
                    List.of(parts.consumer().stream()),
                    Objects.requireNonNull(found.plain()).getConfiguration().getSubjects(),
                    Producers.partitionedStreamsOf(shared.connection()));
        }
        return found.plain();
    }

    /** All of the stream may have been deleted, to be created again by its declaration or in another shape. */
    private @Nullable StreamInfo findAgain(ConsumerFeed.Partition partition) {
        Partitioning now;
        try {
            now = finder.find().partitioning();
        } catch (StreamNotFoundException e) {
            throw StreamFinder.missing(partition.of(), partition.number());
        }
        if (now == null || !now.agreesWith(partition.of()) || partition.number() == Partitioning.UNDIVIDED) {
            replaceBy(now);
            return null;
        }
        StreamInfo created = finder.findPartition(partition.of(), partition.number());
        if (created == null) {
            throw StreamFinder.missing(partition.of(), partition.number());
        }
        return created;
    }

    private void checkDeadLetters(List<String> consumed, List<String> captured, List<Partitioning> partitioned) {
        rules.checkDeadLetters(partitioned, consumed, captured);
    }

    private void replaceBy(@Nullable Partitioning partitioning) {
        List<ConsumerFeed> next =
                partitioning == null ? List.of(new ConsumerFeed(shared, null)) : feedsOf(partitioning);
        List<ConsumerFeed> before = all;
        before.forEach(ConsumerFeed::end);
        close(before);
        before.forEach(ConsumerFeed::stopWatching);
        all = next;
        parts.onStreams()
                .accept(next.stream().map(feed -> feed.consumer().stream()).toList());
        if (stopped) {
            next.forEach(ConsumerFeed::end);
        } else if (!isStarting) {
            recover("its stream has other partitions");
        }
    }

    private List<ConsumerFeed> feedsOf(Partitioning partitioning) {
        rules.check(partitioning);
        if (parts.settings().deadLetterSubject() != null) {
            checkDeadLetters(partitioning.streams(), partitioning.filters(), server.allIfDisclosed());
            rules.checkDeadLetterStream(partitioning, finder);
        }
        if (parts.consumer().deliverPolicy() == DeliverPolicy.New) {
            beginAddedPartitions(partitioning);
        }
        ReadOrder order = new ReadOrder(partitioning, server, progress());
        return finder.partsOf(partitioning).stream()
                .map(number -> new ConsumerFeed(
                        shared,
                        new ConsumerFeed.Partition(
                                partitioning,
                                number,
                                order,
                                shares,
                                task -> setUp.newThread(task).start())))
                .toList();
    }

    private ReadOrder.Progress progress() {
        if (parts.consumer().mode() != DeliveryMode.ORDERED) {
            String consumer = Objects.requireNonNull(parts.consumer().consumer());
            return ReadOrder.ofConsumer(shared.connection(), parts.settings().jetStreamOptions(), consumer, false);
        }
        return (stream, sequence) -> {
            for (ConsumerFeed feed : all) {
                if (feed.consumer().stream().equals(stream)) {
                    return feed.hasReceivedInOrder(sequence);
                }
            }
            return false;
        };
    }

    private void sumMaxAckPending() {
        long sum = all.stream().mapToLong(ConsumerFeed::maxAckPending).sum();
        shared.capacity().setMaxAckPending(sum);
    }

    void tick(long now) {
        sumMaxAckPending();
        all.forEach(feed -> feed.tick(now));
        if (!stopped && shared.connection().getStatus() == Connection.Status.CONNECTED) {
            follower.tick(now);
        }
    }

    @Override
    public @Nullable Partitioning partitioning() {
        ConsumerFeed.Partition first = all.get(0).partition();
        return first == null ? null : first.of();
    }

    @Override
    public void follow(Partitioning successor) {
        synchronized (lock) {
            if (!stopped && successor.succeeds(partitioning())) {
                replaceBy(successor);
            }
        }
    }

    @Override
    public List<String> waiting() {
        return all.stream()
                .filter(ConsumerFeed::waitsForParent)
                .map(feed -> feed.consumer().stream())
                .toList();
    }

    @Override
    public void checkWaiting() {
        List<ConsumerFeed> waiting =
                all.stream().filter(ConsumerFeed::waitsForParent).toList();
        // A check may also release the partition's parent, so all come before the first opening.
        waiting.stream()
                .map(feed -> Objects.requireNonNull(feed.partition()))
                .forEach(each -> each.order().check(each.number()));
        waiting.forEach(feed -> feed.recover("the earlier messages of its keys are handled"));
    }

    /** To an ordered listener that has begun, all messages of an added partition are new. */
    private void beginAddedPartitions(Partitioning stream) {
        for (int number = 0; number < stream.count(); number++) {
            if (stream.history().hasParent(number)
                    && positionIn(stream, stream.history().parentOf(number)).next() != StreamPosition.NOT_BEGUN) {
                positionIn(stream, number).beginAfter(0);
            }
        }
    }

    private StreamPosition positionIn(Partitioning stream, int number) {
        return parts.positions().apply(stream.streamOf(number));
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    @Override
    public void opened() {
        sumMaxAckPending();
        onOpened.run();
    }

    void pause() {
        paused = true;
        close(all);
    }

    void resume() {
        paused = false;
        recover("it is resumed");
    }

    private void recover(String reason) {
        all.forEach(feed -> feed.recover(reason));
    }

    /** Runs {@code change} while nothing is received. */
    void interruptFor(Runnable change) {
        List<ConsumerFeed> feeds = all;
        feeds.forEach(ConsumerFeed::block);
        try {
            close(feeds);
            change.run();
        } finally {
            Stream.ofNullable(feeds.get(0).partition())
                    .forEach(first -> first.order().reset());
            feeds.forEach(ConsumerFeed::unblock);
            recover("it replays");
        }
    }

    /** Stops receiving for good. */
    void stop() {
        stopped = true;
        List<ConsumerFeed> feeds = all;
        feeds.forEach(ConsumerFeed::end);
        close(feeds);
    }

    /** One that is not open may be waiting for its server, so the others come first. */
    private static void close(List<ConsumerFeed> feeds) {
        feeds.forEach(ConsumerFeed::hold);
        feeds.stream().filter(ConsumerFeed::isOpen).forEach(ConsumerFeed::close);
        feeds.forEach(ConsumerFeed::close);
    }

    boolean arePartitions() {
        return all.get(0).partition() != null;
    }

    /** Called by the workers after each message. */
    void released() {
        if (parts.counters().inFlight.get() == 0) {
            shared.capacity().adapt(parts.clock().nanoTime());
        }
        ConsumerFeed first = all.get(0);
        if (first.partition() == null) {
            first.released();
        } else {
            shares.serve();
        }
    }

    /** Why the stream, or some of its partitions, cannot be consumed; null if all can. */
    @Nullable
    String lastFailure() {
        List<ConsumerFeed> feeds = all;
        List<String> failed = new ArrayList<>();
        String first = null;
        for (ConsumerFeed feed : feeds) {
            String failure = feed.waitsForParent() && feeds.stream().anyMatch(parent -> parent.holdsUp(feed))
                    ? "A new partition waits for failed messages of the stream from which it was split. "
                            + Answers.REMEDY
                    : feed.lastFailure();
            if (failure != null) {
                failed.add(feed.consumer().stream());
                first = first == null ? failure : first;
            }
        }
        if (first == null || feeds.get(0).partition() == null) {
            return first == null ? follower.failure() : first;
        }
        return "It cannot consume " + failed.size() + " of " + feeds.size() + " partitions ("
                + String.join(", ", failed.subList(0, Math.min(failed.size(), NAMED_MAX)))
                + (failed.size() > NAMED_MAX ? " and more" : "") + "): " + first;
    }
}
