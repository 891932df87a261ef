package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.StreamPosition;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of messages between a source and the handlers, and the worker threads that process it.
 *
 * <p>Thread-safe: one thread enqueues, the workers dequeue, and the owner's lock guards state changes.
 */
final class Handling implements Worker.WorkerListener {
    private static final Logger log = LoggerFactory.getLogger(Handling.class);
    private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

    private final ListenerSettings settings;
    private final boolean acknowledged;
    private final Counters counters;
    private final Executor executor;
    private final Failures failures;
    private final Runnable onReleased;
    private final Delivery.DeliverySettings deliverySettings;
    private final DeliveryQueue queue = new DeliveryQueue();
    private final Queue<Delivery> parked = new ConcurrentLinkedQueue<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<WorkerWatch> watches;
    private final CountDownLatch ended;

    /** Without acknowledgements, this is the only bound on the queue. */
    private final @Nullable Room room;

    /** Whether a rejected message will be received again. */
    private final boolean ordered;

    /** Where an ordered consumer resumes. */
    private final StreamPosition position;

    /** Keeps {@link #hold} from coming between the look at the state and the queueing of a pack. */
    private final Lock admission = new ReentrantLock();

    /** Null unless the consumer's ack policy is all. */
    private volatile @Nullable AckFloor floor;

    private volatile State state = State.CLOSED;
    private volatile boolean stopping;

    /** Determines what happens to an incoming message. */
    private enum State {
        /** The message is passed to the handlers. */
        RECEIVING,
        /** The message is held, and returned to the server once the source has closed. */
        HOLDING,
        /** The message is returned to the server immediately. */
        CLOSED
    }

    Handling(
            JetStreamConsumption.Parts parts,
            boolean acknowledged,
            Worker.Handlers handlers,
            Failures failures,
            Runnable onReleased) {
        this.settings = parts.settings();
        this.acknowledged = acknowledged;
        this.counters = parts.counters();
        this.executor = parts.executor();
        this.failures = failures;
        this.onReleased = onReleased;
        this.deliverySettings = new Delivery.DeliverySettings(
                acknowledged, settings.confirmTimeout(), failures::serverDeadLettersTerminated);
        this.room = acknowledged ? null : new Room(settings.prefetch());
        this.position = parts.position();
        this.ordered = parts.consumer().mode() == DeliveryMode.ORDERED;
        this.ended = new CountDownLatch(settings.concurrency());
        Lock filling = new ReentrantLock();
        for (int i = 0; i < settings.concurrency(); i++) {
            workers.add(new Worker(parts, queue, filling, handlers, failures, this));
        }
        this.watches = workers.stream().map(WorkerWatch::new).toList();
    }

    void start() {
        workers.forEach(executor::execute);
    }

    /** Adapts to the consumer, before its first message. */
    void use(AckPolicy policy, Duration longestAckWait) {
        if (policy != AckPolicy.All || !acknowledged) {
            floor = null;
            return;
        }
        AckFloor used = floor;
        if (used == null) {
            log.warn(
                    "The consumer of listener '{}' has the ack policy all, so its acks include the unfinished messages of other instances"
                            + " and earlier runs; use the policy explicit unless that is intended",
                    settings.id());
            used = new AckFloor();
        }
        used.begin(longestAckWait, System.nanoTime());
        floor = used;
    }

    /** Starts passing messages to the handlers. */
    void receive() {
        state = State.RECEIVING;
    }

    /** Starts holding messages, including queued ones, unless they {@linkplain #mustStay must be handled here}. */
    void hold() {
        admission.lock();
        try {
            state = State.HOLDING;
            park(queue.removeAll());
        } finally {
            admission.unlock();
        }
    }

    private void park(List<Delivery> deliveries) {
        List<Delivery> staying = new ArrayList<>();
        deliveries.forEach(delivery -> (mustStay(delivery) ? staying : parked).add(delivery));
        queue.addAll(staying);
    }

    /** Whether the message would not be redelivered: there are no acknowledgements, or this is its last delivery. */
    private boolean mustStay(Delivery delivery) {
        return !acknowledged || failures.isLast(delivery);
    }

    /** Returns the held messages to the server, so that other instances receive them immediately. */
    void giveBack() {
        state = State.CLOSED;
        List<Delivery> lost = new ArrayList<>();
        for (Delivery delivery = parked.poll(); delivery != null; delivery = parked.poll()) {
            if (mustStay(delivery)) {
                lost.add(delivery);
            }
            delivery.giveBack();
            counters.inFlight.decrementAndGet();
        }
        if (!lost.isEmpty()) {
            reportLost(lost);
        }
    }

    private void reportLost(List<Delivery> lost) {
        Delivery first = lost.get(0);
        if (ordered) {
            // the next start begins with them; the first may be of a stream that was replaced since
            lost.forEach(delivery -> position.rewindTo(delivery.sequence()));
        }
        log.warn(
                "Listener '{}' was stopped before it could handle {} messages, which cannot be returned to the server: "
                        + "from {} to {}",
                settings.id(),
                lost.size(),
                first,
                lost.get(lost.size() - 1));
    }

    /**
     * Accepts a message from the source. Called by one thread at a time.
     *
     * @return false if the queue is full and the source can get the message again
     */
    boolean accept(Message message) {
        if (!message.isJetStream()) {
            log.warn(
                    "Listener '{}' ignores a message on '{}' that its consumer has not delivered; publish to a subject of its stream",
                    settings.id(),
                    message.getSubject());
            return true;
        }
        if (room != null && !isRoom(room)) {
            return false;
        }
        admit(List.of(message));
        return true;
    }

    /** Accepts the messages of a pack, like {@link #accept}. */
    boolean acceptAll(List<Message> messages) {
        if (room == null || (state == State.RECEIVING && room.tryAcquire(messages.size()))) {
            admit(messages);
            return true;
        }
        return messages.stream().allMatch(this::accept);
    }

    private void admit(List<Message> messages) {
        List<Delivery> deliveries = deliveriesOf(messages);
        counters.received.add(deliveries.size());
        admission.lock();
        try {
            State now = state;
            if (now == State.CLOSED && acknowledged) {
                deliveries.forEach(Delivery::giveBack);
                return;
            }
            counters.inFlight.addAndGet(deliveries.size());
            if (now == State.HOLDING) {
                park(deliveries);
            } else {
                queue.addAll(deliveries);
            }
        } finally {
            admission.unlock();
        }
    }

    private List<Delivery> deliveriesOf(List<Message> messages) {
        long now = System.nanoTime();
        AckFloor used = floor;
        List<Delivery> deliveries = new ArrayList<>(messages.size());
        for (Message message : messages) {
            Delivery delivery = new Delivery(message, deliverySettings, counters, used, now);
            if (used != null) {
                used.received(delivery, now);
            }
            deliveries.add(delivery);
        }
        return deliveries;
    }

    /** Waits for capacity while the container is receiving. When it stops, no more messages follow, and the server will not redeliver this one. */
    private boolean isRoom(Room permits) {
        try {
            while (state == State.RECEIVING) {
                if (permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!ordered) {
            permits.takeOneMore();
        }
        return !ordered;
    }

    /** Permits for the queue's capacity; the count may go negative until enough messages have left. */
    private static final class Room extends Semaphore {
        private static final long serialVersionUID = 1;

        Room(int places) {
            super(places);
        }

        void takeOneMore() {
            reducePermits(1);
        }
    }

    /** Called periodically, by one thread at a time. */
    void watchWorkers(long nowNanos) {
        watches.forEach(watch -> watch.tick(nowNanos));
    }

    /** The longest time for which a worker has been at one delivery. */
    Duration longestDelivery() {
        return watches.stream()
                .map(WorkerWatch::busy)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** When the oldest of the messages that are queued or in progress was stored; {@link Instant#MAX} if there is none. */
    Instant oldestHeld() {
        List<Delivery> candidates = new ArrayList<>();
        queue.snapshot().stream().findFirst().ifPresent(candidates::add);
        workers.forEach(worker -> worker.forEachHeld(candidates::add));
        return candidates.stream()
                .map(delivery -> delivery.message().metaData().timestamp().toInstant())
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /** Signals progress for all held messages whose last signal is older than {@code interval}. */
    void signalProgress(long nowNanos, Duration interval) {
        long nanos = interval.toNanos();
        queue.snapshot().forEach(delivery -> signalProgress(delivery, nowNanos, nanos));
        workers.forEach(worker -> worker.forEachHeld(delivery -> signalProgress(delivery, nowNanos, nanos)));
    }

    private void signalProgress(Delivery delivery, long nowNanos, long intervalNanos) {
        try {
            delivery.signalProgress(nowNanos, intervalNanos);
        } catch (IllegalStateException e) {
            log.debug("No progress signal for {}", delivery, e);
        }
    }

    @Override
    public void released(int deliveries) {
        counters.inFlight.addAndGet(-deliveries);
        if (room != null) {
            room.release(deliveries);
        }
        onReleased.run();
    }

    @Override
    public void ended() {
        ended.countDown();
    }

    @Override
    public boolean isStopping() {
        return stopping;
    }

    /**
     * Stops the workers after their current message or, without acknowledgements, after the queued messages. The source must be closed.
     * Interrupts the workers after {@code limit}.
     */
    void stop(Duration limit) {
        queue.end();
        try {
            if (!ended.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn(
                        "Handlers of listener '{}' did not finish within {} and are interrupted", settings.id(), limit);
                leaveNothing();
                interrupt();
            }
        } catch (InterruptedException e) {
            stopping = true;
            leaveNothing();
            workers.forEach(Worker::interrupt);
            Thread.currentThread().interrupt();
        }
        leaveNothing();
        giveBack();
    }

    /** Empties the queue, so that workers that ignored the interrupt also terminate when they return. */
    private void leaveNothing() {
        parked.addAll(queue.removeAll());
    }

    private void interrupt() throws InterruptedException {
        stopping = true;
        workers.forEach(Worker::interrupt);
        if (!ended.await(AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS)) {
            log.error(
                    "Handlers of listener '{}' ignored the interrupt; their messages are redelivered after the ack wait",
                    settings.id());
        }
    }
}
