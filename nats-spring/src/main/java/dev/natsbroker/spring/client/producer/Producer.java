package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.ServerLink;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PartitionRouter.Routed;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one connection to streams, each once and in order, also through an outage. Everything in the starter that publishes
 * to a stream does so here. It runs a {@link PublishQueue} with one subscription for all acknowledgements, and one timer that runs while anything
 * is pending. Thread-safe; the lock also makes the order of the calls that of the messages on the wire.
 *
 * <p>While many messages are in flight, further ones are sent in packs. A pack leaves when it is full, when few messages are in flight again,
 * before the application uses the connection for anything else, and after it has {@linkplain #linger lingered}.
 */
public final class Producer {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration LINGER = Duration.ofMillis(5);
    /** Packs then leave by themselves, and the timer would only wake threads and cut them short. */
    private static final Duration LINGER_AT_FULL_SPEED = Duration.ofMillis(20);
    /** A caller waits for a stream's first answer, so that what it sends next in another way cannot overtake its message. */
    private static final Duration SESSION_WAIT = Duration.ofMillis(500);
    /** For the same reason, the caller that begins the lookup of a stream's partitions waits for it. */
    private static final Duration LOOKUP_WAIT = Duration.ofMillis(250);
    /** Short, because a dependent action may itself be what closes the application. */
    private static final Duration CALLBACKS_LIMIT = Duration.ofSeconds(1);

    /**
     * What a producer needs besides its connection.
     *
     * @param isFiltered whether the connection's socket is a {@code FilteredSocket}, and its other users call {@link Producer#flush} first
     */
    public record Settings(
            JetStreamOptions options,
            NatsScheduler scheduler,
            PublishCounts counts,
            boolean isFiltered,
            PartitionRoutes routes) {}

    private enum State {
        /** Has no subscription yet. */
        NEW,
        OPEN,
        CLOSED
    }

    private final Connection connection;
    private final NatsScheduler scheduler;
    private final PublishCounts counts;
    private final NatsClock clock;
    private final Completions completions;
    private final ProducerPort port;
    private final PartitionRouter partitions;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // guarded by lock
    private final PublishQueue queue;
    private final PublishLedger ledger;
    private final UnroutedPublishes unrouted;
    private final PartitionChanges changes;
    private final PublishWindow window;
    private final PackingSender sender;
    private final ServerLink link;
    private State state = State.NEW;
    private boolean isTicking;
    private long advancedAt;

    /** Whether a flush is scheduled, as it is while a pack waits. Read without the lock. */
    private volatile boolean isLingering;

    Producer(Connection connection, Settings settings) {
        this.connection = connection;
        this.scheduler = settings.scheduler();
        this.counts = settings.counts();
        this.clock = NatsClock.of(scheduler);
        this.completions = new Completions(scheduler);
        this.window = new PublishWindow(scheduler.nanoTime());
        this.sender = new PackingSender(connection, settings.isFiltered());
        this.advancedAt = scheduler.nanoTime();
        this.link = new ServerLink(connection);
        this.port = new ProducerPort(connection, settings, link, sender, completions, this::updateAndSignal);
        this.partitions = port.partitions();
        this.unrouted = port.unrouted();
        this.changes = port.changes();
        this.queue = port.queue();
        this.ledger = queue.ledger();
    }

    /** Checks that publishes can be packed with this jnats, and their acknowledgements cloned. */
    public static void check() throws IOException, JetStreamApiException {
        PackingSender.check();
        RunAck.check();
    }

    public Connection connection() {
        return connection;
    }

    /** Whether the server has no JetStream. It needs none if the streams are in another domain. */
    public boolean lacksJetStream() {
        return !port.hasJetStream();
    }

    public PartitionRouter partitions() {
        return partitions;
    }

    NatsScheduler scheduler() {
        return scheduler;
    }

    /** Blocks until the message has its outcome. It keeps its place only among the messages of its key, or of a stream with a session. */
    public PublishOutcome publish(StreamMessage message) {
        return publish(message, null);
    }

    /** The same for a publisher whose keys can be paused. */
    public PublishOutcome publish(StreamMessage message, @Nullable KeyPolicy policy) {
        BlockingQueue<PublishOutcome> outcome = new LinkedBlockingQueue<>();
        Routed routed = partitions.route(message);
        PublishCall call = new PublishCall(message, scheduler.nanoTime(), null, policy, outcome::add);
        PendingPublish publish = updateAndGet(call.calledAt(), now -> {
            String key = message.key();
            KeyChain chain = key == null ? null : ledger.chains().forBlockingCall(key, policy, now);
            boolean isOrdered = chain != null || followsLookup(call, routed, now);
            PendingPublish added = add(ledger.admit(call, chain, isOrdered), routed, null, now);
            sender.flush();
            return added;
        });
        try {
            PublishOutcome result;
            // Also keeps the time, so that the call ends even if the scheduler's threads are busy or gone.
            while ((result = outcome.poll(Retries.PAUSE.toNanos(), TimeUnit.NANOSECONDS)) == null) {
                update(this::advanceIfOverdue);
            }
            return result;
        } catch (InterruptedException e) {
            PublishFailure interrupted = interrupted(Verdict.UNKNOWN);
            update(now -> {
                if (ledger.isPending(publish)) {
                    ledger.end(publish, interrupted, now);
                }
            });
            return interrupted;
        }
    }

    /**
     * Publishes in the order of the calls. Blocks while too many messages are pending, at most for the message's timeout.
     *
     * @param continuations runs {@code then}, which may block
     */
    public void publishAsync(
            StreamMessage given, Executor continuations, KeyPolicy policy, Consumer<PublishOutcome> then) {
        Routed routed = partitions.route(given);
        PublishCall call = new PublishCall(given, scheduler.nanoTime(), continuations, policy, then);
        lock.lock(); // as in update, without a lambda for each message
        try {
            long called = call.calledAt();
            followLink(called);
            Partitioning stream = routed.stream();
            if (stream != null) {
                window.dividedAmong(stream.count());
            }
            boolean mustWait = !hasRoomFor(routed, called) || wouldWaitForSession(routed, called);
            PublishFailure failure = mustWait && routed.failure() == null ? awaitTurn(call, routed) : null;
            long now = mustWait ? scheduler.nanoTime() : called;
            boolean beginsLookup = routed.needsLookup() && !unrouted.hasBacklogFor(given.subject());
            String key = given.key();
            PendingPublish publish =
                    ledger.admit(call, key == null ? null : ledger.chains().findOrStart(key), true);
            add(publish, routed, failure, now);
            flushOrLinger(now);
            if (beginsLookup) {
                awaitLookup(given.subject());
            }
        } finally {
            unlockAndComplete();
        }
    }

    /**
     * Publishes the next message of a chain, unless it would have to wait for the earlier ones, which is then left to the caller.
     *
     * @param then must not block
     * @return false if the message was not taken
     */
    public boolean publishNext(KeyChain chain, StreamMessage message, Consumer<PublishOutcome> then) {
        Routed routed = partitions.route(message);
        PublishCall call = new PublishCall(message, scheduler.nanoTime(), null, then);
        return updateAndGet(call.calledAt(), now -> {
            boolean canFollow =
                    waitsForLookup(call, routed) ? chain.last() == null : queue.canFollow(chain, routed.message(), now);
            if (canFollow) {
                add(ledger.admit(call, chain, false), routed, null, now);
            }
            return canFollow;
        });
    }

    /** Sends the messages that wait in a pack, so that what the caller sends next does not overtake them. */
    public void flush() {
        if (isLingering) {
            update(now -> sender.flush());
        }
    }

    /** Messages that wait for their partitions take no room from the other streams. */
    private boolean hasRoomFor(Routed routed, long now) {
        return queue.hasRoomFor(routed.message(), window.size(now) + (routed.needsLookup() ? 0 : unrouted.size()), now);
    }

    private boolean wouldWaitForSession(Routed routed, long now) {
        return !routed.needsLookup() && queue.wouldWaitForSession(routed.message(), now);
    }

    private boolean waitsForLookup(PublishCall call, Routed routed) {
        return routed.needsLookup() || unrouted.hasBacklogFor(call.message().subject());
    }

    /** Whether earlier messages may still be unsent, although their callers have gone on while the partitions were looked up. */
    private boolean followsLookup(PublishCall call, Routed routed, long now) {
        return routed.stream() != null && (waitsForLookup(call, routed) || wouldWaitForSession(routed, now));
    }

    private void awaitLookup(String subject) {
        try {
            for (long left = LOOKUP_WAIT.toNanos(); left > 0 && link.isUp() && unrouted.hasBacklogFor(subject); ) {
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns null if the message may now be added. */
    private @Nullable PublishFailure awaitTurn(PublishCall call, Routed routed) {
        long endOfSessionWait = clock.deadlineAfter(SESSION_WAIT); // passes while a scheduler stands still
        try {
            for (long now = call.calledAt(); now - call.deadline() < 0; now = scheduler.nanoTime()) {
                boolean awaitsSession = !clock.hasPassed(endOfSessionWait) && wouldWaitForSession(routed, now);
                if (!awaitsSession && hasRoomFor(routed, now)) {
                    return null;
                }
                long unused = changed.awaitNanos(TICK.toNanos());
            }
            return PublishFailure.notSent(ledger.size() + " earlier messages are not acknowledged yet");
        } catch (InterruptedException e) {
            return interrupted(Verdict.REFUSED_FOR_NOW);
        }
    }

    private static PublishFailure interrupted(Verdict verdict) {
        Thread.currentThread().interrupt();
        return PublishFailure.of(verdict, Cause.INTERRUPTED, "the thread was interrupted");
    }

    /** A publish that has failed already still takes its place, so that later messages of its key do not overtake it. */
    private PendingPublish add(PendingPublish publish, Routed routed, @Nullable PublishFailure refusal, long now) {
        ledger.address(publish, routed.message(), routed.stream());
        PublishFailure failure = refusal == null ? reasonNotToAdd(routed) : refusal;
        if (failure != null) {
            ledger.end(publish, failure, now);
        } else if (waitsForLookup(publish.call(), routed)) {
            unrouted.add(publish, routed.stream());
        } else {
            changes.add(publish, now);
        }
        keepTicking();
        return publish;
    }

    private @Nullable PublishFailure reasonNotToAdd(Routed routed) {
        StreamMessage message = routed.message();
        try {
            OutboundMessage.requireFits(connection, message.subject(), message.headers(), message.body());
            requireOpen(message);
            return routed.failure();
        } catch (IllegalStateException | PayloadTooLargeException e) {
            return PublishFailure.unsent(e);
        }
    }

    private void requireOpen(StreamMessage message) {
        if (state == State.CLOSED || link.isClosed()) {
            throw new IllegalStateException("the application has stopped publishing");
        }
        long buffer = connection.getOptions().getReconnectBufferSize();
        boolean isLimited = buffer == 0 || (buffer > 0 && !message.timeouts().outlastsOutage());
        if (isLimited && ledger.bytes() >= buffer && connection.getStatus() != Connection.Status.CONNECTED) {
            throw new IllegalStateException("the reconnect buffer of " + buffer + " bytes is full");
        }
        if (state == State.NEW) {
            Dispatcher answers = connection.createDispatcher(this::answered);
            boolean wasInterrupted = Thread.interrupted(); // jnats would drop the subscriptions silently
            try {
                answers.subscribe(sender.proof());
                answers.subscribe(sender.replyPrefix() + "*");
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
            state = State.OPEN;
        }
    }

    private void answered(Message message) {
        Stamp stamp = Stamp.in(message.getSubject());
        if (stamp == null) {
            return;
        }
        Reply reply = Reply.of(message);
        update(now -> {
            int before = ledger.size();
            if (!changes.answered(stamp, reply, now)) {
                queue.answered(stamp, reply, now);
            }
            // Single messages would fill jnats' outgoing queue, and older versions of nats-server buffer only 10,000.
            if (sender.canPack() && before - ledger.size() > 1) {
                window.acknowledged(before - ledger.size());
            }
            changed.signalAll();
        });
    }

    private void keepTicking() {
        if (!isTicking && ledger.size() > 0) {
            scheduler.schedule(() -> update(this::tick), TICK);
            isTicking = true;
        }
    }

    private void tick(long now) {
        isTicking = false;
        keepTicking();
        advance(now);
    }

    private void advanceIfOverdue(long now) {
        if (now - advancedAt >= TICK.toNanos() || link.isClosed()) {
            advance(now);
        }
    }

    private void advance(long now) {
        advancedAt = now;
        if (link.isClosed()) {
            queue.abandon(now);
            return;
        }
        String denied = link.takeDeniedSubject();
        if (denied != null) {
            queue.denied(denied, now);
        }
        queue.advance(now);
        unrouted.advance(now);
        if (link.isUp() && !lacksJetStream()) {
            changes.advance(now);
        }
    }

    /** Waits until all publishes have their outcome, at most for {@code limit}, and accepts no more. Fails the rest, and returns their number. */
    public int close(Duration limit) throws InterruptedException {
        int abandoned;
        lock.lock();
        try {
            long left = limit.toNanos();
            while (ledger.size() > 0 && left > 0) {
                left = changed.awaitNanos(left);
            }
            abandoned = ledger.size();
        } finally {
            state = State.CLOSED;
            lock.unlock();
            update(queue::abandon);
        }
        counts.flush();
        completions.awaitAll(limit.compareTo(CALLBACKS_LIMIT) < 0 ? limit : CALLBACKS_LIMIT);
        return abandoned;
    }

    private void update(LongConsumer change) {
        update(scheduler.nanoTime(), change);
    }

    private void update(long now, LongConsumer change) {
        lock.lock();
        try {
            followLink(now);
            change.accept(now);
            flushOrLinger(now);
        } finally {
            unlockAndComplete();
        }
    }

    private void updateAndSignal(LongConsumer change) {
        update(change.andThen(now -> changed.signalAll()));
    }

    private <T> T updateAndGet(long now, LongFunction<T> change) {
        AtomicReference<T> result = new AtomicReference<>();
        update(now, time -> result.set(change.apply(time)));
        return Objects.requireNonNull(result.get());
    }

    /** Tells the callers whose publishes have ended. */
    private void unlockAndComplete() {
        List<Completions.Group> due = completions.take();
        if (due.isEmpty()) {
            lock.unlock();
            return;
        }
        changed.signalAll();
        lock.unlock();
        due.forEach(Completions.Group::start);
    }

    private void followLink(long now) {
        if (link.isNew() && sender.beginConnection()) {
            link.adopt();
            queue.reconnected(sender.dropsStaleMessages(), now);
        }
    }

    private void flushOrLinger(long now) {
        List<PackingSender.Unsent> unsent;
        do {
            if (ledger.size() - sender.held() < ProducerPort.BUSY) {
                sender.flush();
            } else if (sender.held() > 0 && !isLingering) {
                scheduler.schedule(() -> update(this::endLinger), linger(now));
                isLingering = true;
            }
            unsent = sender.takeUnsent();
            for (int i = 0; i < unsent.size(); i++) {
                queue.notSent(unsent.get(i).publish(), unsent.get(i).failure(), now);
            }
        } while (!unsent.isEmpty());
    }

    private Duration linger(long now) {
        return window.size(now) >= PublishWindow.MAX ? LINGER_AT_FULL_SPEED : LINGER;
    }

    private void endLinger(long now) {
        sender.flush();
        isLingering = false;
    }
}
