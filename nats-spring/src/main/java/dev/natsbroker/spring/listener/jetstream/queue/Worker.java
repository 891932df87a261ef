package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Acknowledgements;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.SlicedBatch;
import dev.natsbroker.spring.listener.jetstream.call.CallChain;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.call.Paused;
import dev.natsbroker.spring.listener.jetstream.decide.Outcome;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes deliveries from the queue and runs the chain of the handler, on a thread of its own. */
final class Worker implements Runnable {
    private final ListenerSettings settings;
    private final DeliveryQueue<ListenerDelivery> queue;
    private final Lock filling;
    private final NatsClock clock;
    private final boolean takesBatches;
    private final Handling owner;
    private final Acknowledgements acks;
    private final CallChain chain;
    private final OutageWait outage;

    /** The deliveries of the batch, as they were taken from the queue; added by the worker, read by the thread that signals progress. */
    private final Queue<List<ListenerDelivery>> current = new ConcurrentLinkedQueue<>();

    private int currentCount;
    private volatile @Nullable ListenerDelivery single;
    private volatile @Nullable Thread thread;

    /** @param filling held by the one worker of the queue that fills a batch */
    Worker(
            ListenerParts parts,
            DeliveryQueue<ListenerDelivery> queue,
            Lock filling,
            Handlers handlers,
            Handling owner) {
        this.settings = parts.settings();
        this.queue = queue;
        this.filling = filling;
        this.clock = parts.clock();
        this.takesBatches = handlers.batch() != null;
        this.owner = owner;
        this.acks = new Acknowledgements(settings, takesBatches, parts.scheduler());
        this.chain = new CallChain(settings, handlers, parts.observer(), parts.counters(), acks, owner::stopState);
        this.outage = new OutageWait(parts, owner::stopState);
    }

    /** Calls {@code action} for each delivery in progress or not yet acknowledged. May be called by any thread. */
    void forEachHeld(Consumer<Delivery> action) {
        ListenerDelivery one = single;
        if (one != null) {
            action.accept(one);
        }
        current.forEach(taken -> taken.forEach(action));
        chain.publishing().forEach(action);
    }

    OutageWait outage() {
        return outage;
    }

    /** An object that stays the same while the worker is busy with one call; null while it has nothing to do. */
    @Nullable
    Object work() {
        ListenerWait repeated = outage.state();
        if (repeated != null) {
            return outage.isWaiting() ? null : repeated;
        }
        ListenerDelivery newest = single;
        for (List<ListenerDelivery> taken : current) {
            newest = taken.get(taken.size() - 1);
        }
        return newest;
    }

    /** Interrupts the handler. */
    void interrupt() {
        forEachHeld(Delivery::noteInterrupt);
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            chain.serve(owner.acknowledges(), this::handleAll);
        } finally {
            thread = null;
            owner.ended();
        }
    }

    private void handleAll() {
        try {
            if (takesBatches) {
                handleBatches();
            } else {
                handleMessages();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            acknowledgeTogether();
        }
    }

    private void handleMessages() throws InterruptedException {
        ListenerDelivery next = queue.take();
        while (next != null) {
            ListenerDelivery waiting = settings.ackMode() == AckMode.BATCH ? handleForBatch(next) : handleOne(next);
            next = waiting == null ? queue.take() : waiting;
        }
    }

    /** Returns the next delivery if one is waiting, in which case the acknowledgement may wait a moment for that one's. */
    private @Nullable ListenerDelivery handleOne(ListenerDelivery delivery) throws InterruptedException {
        single = delivery;
        ListenerDelivery next = null;
        try {
            call(delivery);
            next = queue.poll();
            return next;
        } finally {
            if (next == null) {
                acks.send();
                single = null;
            } else {
                acks.sendSoon();
            }
            owner.released(1);
        }
    }

    /** Acknowledges when a batch is full or the queue is empty; until then, returns the next delivery. */
    private @Nullable ListenerDelivery handleForBatch(ListenerDelivery delivery) throws InterruptedException {
        hold(List.of(delivery));
        call(delivery);
        ListenerDelivery next = currentCount >= settings.batchSize() ? null : queue.poll();
        if (next == null) {
            acknowledgeTogether();
        }
        return next;
    }

    private void hold(List<ListenerDelivery> taken) {
        current.add(taken);
        currentCount += taken.size();
    }

    private void call(ListenerDelivery delivery) {
        if (!isKeptFromHandler(delivery)) {
            chain.call(delivery);
            repeatDuringOutage();
        }
    }

    /** Calls the handler again with the deliveries that have met an outage, until each has another outcome or has gone back to the server. */
    private void repeatDuringOutage() {
        Paused paused = chain.takePaused();
        if (paused == null) {
            return;
        }
        try {
            for (; paused != null; paused = chain.takePaused()) {
                acks.sendAll();
                List<ListenerDelivery> again = outage.await(paused);
                again.removeIf(this::isKeptFromRepeat);
                if (!again.isEmpty()) {
                    chain.call(takesBatches ? new Batch(again) : again.getFirst());
                }
            }
        } finally {
            outage.end();
        }
    }

    /** At a stop, a message that would be lost gets a last call. */
    private boolean isKeptFromRepeat(ListenerDelivery delivery) {
        if (owner.stopState() != Stop.NOT_BEGUN && delivery.answers().isOrdered()) {
            chain.skip(delivery, new Outcome.Behind());
            return true;
        }
        return isKeptFromHandler(delivery);
    }

    /** Answers a message that is not admitted; returns whether it was one. */
    private boolean isKeptFromHandler(ListenerDelivery delivery) {
        Outcome objection = delivery.consumer().rules().objectionTo(delivery);
        if (objection != null) {
            chain.skip(delivery, objection);
        }
        return objection != null;
    }

    private void handleBatches() throws InterruptedException {
        for (List<List<ListenerDelivery>> taken = nextBatch(); !taken.isEmpty(); taken = nextBatch()) {
            handleBatch(taken);
        }
    }

    /** Takes deliveries until the batch is full or its wait has elapsed. Returns none when the queue has ended. */
    private List<List<ListenerDelivery>> nextBatch() throws InterruptedException {
        // workers that filled their batches at the same time would share the messages of one
        filling.lockInterruptibly();
        try {
            List<List<ListenerDelivery>> all = new ArrayList<>();
            List<ListenerDelivery> taken = queue.take(settings.batchSize());
            long deadline = clock.deadlineAfter(settings.batchWait());
            while (!taken.isEmpty()) {
                hold(taken);
                all.add(taken);
                int room = settings.batchSize() - currentCount;
                taken = room == 0 ? List.of() : queue.take(room, deadline);
            }
            return all;
        } finally {
            filling.unlock();
        }
    }

    private void handleBatch(List<List<ListenerDelivery>> taken) {
        try {
            List<ListenerDelivery> deliveries = SlicedBatch.of(taken);
            if (deliveries == null) {
                deliveries = new ArrayList<>(currentCount);
                taken.forEach(deliveries::addAll);
                deliveries.removeIf(this::isKeptFromHandler);
            }
            if (!deliveries.isEmpty()) {
                chain.call(new Batch(deliveries));
                repeatDuringOutage();
            }
        } finally {
            acknowledgeTogether();
        }
    }

    /** Ends a batch. */
    private void acknowledgeTogether() {
        acks.sendAll();
        int handled = currentCount;
        current.clear();
        currentCount = 0;
        if (handled > 0) {
            owner.released(handled);
        }
    }
}
