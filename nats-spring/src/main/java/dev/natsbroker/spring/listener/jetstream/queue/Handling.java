package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import dev.natsbroker.spring.listener.jetstream.queue.ConsumerState.Admission;
import io.nats.client.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The queue of messages between a source and the handlers, and the worker threads that process it.
 *
 * <p>Thread-safe: one thread of each source enqueues, the workers dequeue, and the owner's lock guards state changes.
 */
public final class Handling {
    private static final Logger log = OneLineLogger.of(Handling.class);
    private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

    private final ListenerSettings settings;
    private final boolean acknowledged;
    private final Counters counters;
    private final Executor executor;
    private final Runnable onReleased;
    private final DeliveryQueue<ListenerDelivery> queue;
    private final NatsClock clock;

    private final List<Worker> workers = new ArrayList<>();
    private final List<WorkerWatch> watches;
    private final CountDownLatch ended;

    /** Without acknowledgements, this is the only bound on the queue. */
    private final @Nullable Room room;

    /** Whether a rejected message will be received again. */
    private final boolean ordered;

    /** Whether its workers can handle a batch without a delivery for each message. */
    private final boolean takesSlices;

    /** Keeps {@link #hold} from coming between the look at the state and the queueing of a pack. */
    private final Object admission = new Object();

    private volatile Stop stopState = Stop.NOT_BEGUN;

    public Handling(ListenerParts parts, boolean acknowledged, Handlers handlers, Runnable onReleased) {
        this.settings = parts.settings();
        this.acknowledged = acknowledged;
        this.counters = parts.counters();
        this.executor = parts.executor();
        this.clock = parts.clock();
        this.queue = new DeliveryQueue<>(clock);
        this.onReleased = onReleased;
        this.room = acknowledged ? null : new Room(settings.prefetch());
        this.ordered = parts.consumer().mode() == DeliveryMode.ORDERED;
        this.takesSlices = handlers.batch() != null
                && handlers.selector() == null
                && (settings.ackMode() == AckMode.AUTO || settings.ackMode() == AckMode.BATCH);
        this.ended = new CountDownLatch(settings.concurrency());
        Lock filling = new ReentrantLock();
        for (int i = 0; i < settings.concurrency(); i++) {
            workers.add(new Worker(parts, queue, filling, handlers, this));
        }
        this.watches =
                workers.stream().map(worker -> new WorkerWatch(worker::work)).toList();
    }

    public void start() {
        workers.forEach(executor::execute);
    }

    /** Starts holding the messages of a consumer, including queued ones, unless they {@linkplain Delivery#mustStay must be handled here}. */
    public void hold(ConsumerState consumer) {
        synchronized (admission) {
            consumer.moveTo(Admission.HOLDING);
            for (Worker worker : workers) { // first, because a server may redeliver in the order of the naks
                List<ListenerDelivery> waiting = worker.outage().takeBack(consumer);
                counters.inFlight.addAndGet(waiting.size()); // their worker releases them too
                waiting.forEach(consumer::park);
            }
            queue.removeIf(delivery -> delivery.consumer() == consumer && !delivery.mustStay())
                    .forEach(consumer::park);
        }
    }

    private void park(ConsumerState consumer, List<ListenerDelivery> deliveries) {
        List<ListenerDelivery> staying = new ArrayList<>();
        for (ListenerDelivery delivery : deliveries) {
            if (delivery.mustStay()) {
                staying.add(delivery);
            } else {
                consumer.park(delivery);
            }
        }
        queue.addAll(staying);
    }

    /**
     * Accepts a message from a source. Called by one thread at a time for each.
     *
     * @return false if the queue is full and the source can get the message again
     */
    public boolean accept(ConsumerState consumer, Message message) {
        if (!message.isJetStream()) {
            log.warn(
                    "Listener '{}' ignores a message on '{}' that its consumer has not delivered; publish to a subject of its stream",
                    settings.id(),
                    message.getSubject());
            return true;
        }
        if (room != null && !isRoom(consumer, room)) {
            return false;
        }
        admit(consumer, consumer.deliveriesOf(List.of(message)));
        return true;
    }

    /** Accepts the messages of a pack, like {@link #accept}. */
    public boolean acceptAll(ConsumerState consumer, List<Message> messages) {
        if (room == null || (consumer.admission() == Admission.RECEIVING && room.tryAcquire(messages.size()))) {
            admit(consumer, takesSlices ? consumer.deliveriesOfPack(messages) : consumer.deliveriesOf(messages));
            return true;
        }
        return messages.stream().allMatch(message -> accept(consumer, message));
    }

    private void admit(ConsumerState consumer, List<ListenerDelivery> deliveries) {
        counters.received.add(deliveries.size());
        synchronized (admission) {
            Admission now = consumer.admission();
            if (now == Admission.CLOSED && acknowledged) {
                deliveries.forEach(ListenerDelivery::giveBack);
                return;
            }
            counters.inFlight.addAndGet(deliveries.size());
            if (now == Admission.HOLDING) {
                park(consumer, deliveries);
            } else {
                queue.addAll(deliveries);
            }
        }
    }

    /** Waits for capacity while the container is receiving. When it stops, no more messages follow, and the server will not redeliver this one. */
    private boolean isRoom(ConsumerState consumer, Room permits) {
        try {
            while (consumer.admission() == Admission.RECEIVING) {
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
    public void watchWorkers(long nowNanos) {
        watches.forEach(watch -> watch.tick(nowNanos));
    }

    /** The longest time for which a worker has been at one delivery. */
    public Duration longestDelivery() {
        return watches.stream()
                .map(WorkerWatch::busy)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** When the oldest of the messages that are queued or in progress was stored; {@link Instant#MAX} if there is none. */
    public Instant oldestHeld() {
        List<Delivery> candidates = new ArrayList<>();
        Set<ConsumerState> seen = new HashSet<>();
        queue.snapshot().stream()
                .filter(delivery -> seen.add(delivery.consumer()))
                .forEach(candidates::add);
        workers.forEach(worker -> worker.forEachHeld(candidates::add));
        return candidates.stream()
                .map(delivery -> delivery.message().metaData().timestamp().toInstant())
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /** The longest of the workers' waits for the end of an outage; null if none waits. */
    public @Nullable ListenerWait longestWait() {
        return workers.stream()
                .flatMap(worker -> Stream.ofNullable(worker.outage().state()))
                .min(Comparator.comparing(wait -> wait.outage().since()))
                .orElse(null);
    }

    /** Signals progress for all held messages whose last signal is older than {@code interval}. */
    public void signalProgress(long nowNanos, Duration interval) {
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

    /** The listener no longer holds this many deliveries. */
    void released(int deliveries) {
        counters.finished.add(deliveries);
        counters.inFlight.addAndGet(-deliveries);
        if (room != null) {
            room.release(deliveries);
        }
        onReleased.run();
    }

    /** Whether the listener acknowledges a message that has succeeded. */
    boolean acknowledges() {
        return acknowledged && settings.ackMode() != AckMode.MANUAL;
    }

    /** A worker has ended. */
    void ended() {
        ended.countDown();
    }

    public Stop stopState() {
        return stopState;
    }

    /**
     * Stops the workers after their current message or, without acknowledgements, after the queued messages. The sources must be closed.
     * Interrupts the workers after {@code limit}.
     */
    public void stop(Duration limit) {
        stopState = Stop.WAITING;
        queue.end();
        List<ListenerDelivery> left = new ArrayList<>();
        try {
            if (!clock.awaitUntil(clock.deadlineAfter(limit), ended::await)) {
                log.warn(
                        "Handlers of listener '{}' did not finish within {} and are interrupted", settings.id(), limit);
                leaveNothing(left);
                interrupt();
            }
        } catch (InterruptedException e) {
            stopState = Stop.INTERRUPTING;
            leaveNothing(left);
            workers.forEach(Worker::interrupt);
            Thread.currentThread().interrupt();
        }
        leaveNothing(left);
        left.forEach(delivery -> delivery.consumer().park(delivery));
        left.stream().map(ListenerDelivery::consumer).distinct().forEach(ConsumerState::giveBack);
    }

    /** Empties the queue, so that workers that ignored the interrupt also terminate when they return. */
    private void leaveNothing(List<ListenerDelivery> left) {
        left.addAll(queue.removeAll());
    }

    private void interrupt() throws InterruptedException {
        stopState = Stop.INTERRUPTING;
        workers.forEach(Worker::interrupt);
        // In real time, which is what a thread needs to wake up.
        if (!ended.await(AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS)) {
            log.error(
                    "Handlers of listener '{}' ignored the interrupt; their messages are redelivered after the ack wait",
                    settings.id());
        }
    }
}
