package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes deliveries from the queue and calls the handler, on a thread of its own. */
final class Worker implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Worker.class);
    private static final int CONFIRMATIONS = 3;

    private final ListenerSettings settings;
    private final BlockingQueue<Delivery> queue;
    private final Lock filling;
    private final Delivery end;
    private final @Nullable JetStreamMessageHandler handler;
    private final @Nullable JetStreamBatchHandler batchHandler;
    private final Failures failures;
    private final ListenerObserver observer;
    private final ListenerCounters counters;
    private final WorkerListener listener;
    private final List<Delivery> unacknowledged = new ArrayList<>();

    /** Deliveries in progress or not yet acknowledged; added by the worker, read by the thread that signals progress. */
    private final Queue<Delivery> current = new ConcurrentLinkedQueue<>();

    private volatile @Nullable Delivery single;
    private volatile @Nullable Thread thread;

    /** Callbacks of a worker, invoked on its thread. */
    interface WorkerListener {
        /** The container no longer holds this many deliveries. */
        void released(int deliveries);

        /** The worker has ended. */
        void ended();

        /** Whether the container is stopping and has interrupted the handlers, so that their exceptions do not count as failures. */
        boolean isStopping();
    }

    /**
     * Creates a worker with either a message handler or a batch handler.
     *
     * @param filling held by the one worker of the queue that fills a batch
     * @param end the sentinel that terminates the worker
     */
    Worker(
            ListenerSettings settings,
            BlockingQueue<Delivery> queue,
            Lock filling,
            Delivery end,
            Handlers handlers,
            Failures failures,
            ListenerObserver observer,
            ListenerCounters counters,
            WorkerListener listener) {
        this.observer = observer;
        this.counters = counters;
        this.settings = settings;
        this.queue = queue;
        this.filling = filling;
        this.end = end;
        this.handler = handlers.single();
        this.batchHandler = handlers.batch();
        this.failures = failures;
        this.listener = listener;
    }

    /** Either a message handler or a batch handler. */
    record Handlers(
            @Nullable JetStreamMessageHandler single,
            @Nullable JetStreamBatchHandler batch) {

        /** Called before the consumer's first message. */
        void use(ConsumerInfo consumer) {
            if (single instanceof JetStreamMethodHandler method) {
                method.use(consumer);
            }
        }
    }

    /** Calls {@code action} for each delivery in progress or not yet acknowledged. May be called by any thread. */
    void forEachHeld(Consumer<Delivery> action) {
        Delivery one = single;
        if (one != null) {
            action.accept(one);
        }
        current.forEach(action);
    }

    /** Interrupts the handler. */
    void interrupt() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        NatsListenerContainer before = CurrentHandler.enter(observer.container());
        try {
            if (batchHandler == null) {
                handleMessages();
            } else {
                handleBatches(batchHandler);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            acknowledgeTogether();
            CurrentHandler.leave(before);
            thread = null;
            listener.ended();
        }
    }

    private void handleMessages() throws InterruptedException {
        Delivery next = queue.take();
        while (next != end) {
            next = handleOne(next);
        }
    }

    private Delivery handleOne(Delivery delivery) throws InterruptedException {
        if (settings.ackMode() == AckMode.BATCH) {
            return handleForBatch(delivery);
        }
        single = delivery;
        try {
            call(delivery);
        } finally {
            single = null;
            listener.released(1);
        }
        return queue.take();
    }

    /** Acknowledges when a batch is full or the queue is empty. */
    private Delivery handleForBatch(Delivery delivery) throws InterruptedException {
        current.add(delivery);
        call(delivery);
        Delivery next = current.size() >= settings.batchSize() ? null : queue.poll();
        if (next == null) {
            acknowledgeTogether();
            return queue.take();
        }
        return next;
    }

    private void call(Delivery delivery) {
        if (failures.giveUpAgain(delivery)) {
            return;
        }
        counters.countReceived();
        Message message = delivery.message();
        if (handler == null
                || observer.observe(message, () -> handler.onMessage(message, delivery), e -> failed(delivery, e))) {
            succeeded(delivery);
        }
    }

    private void handleBatches(JetStreamBatchHandler batch) throws InterruptedException {
        boolean more = true;
        while (more) {
            List<Delivery> deliveries = new ArrayList<>();
            // workers that filled their batches at the same time would share the messages of one
            filling.lockInterruptibly();
            try {
                more = fill(deliveries);
            } finally {
                filling.unlock();
            }
            handleBatch(deliveries, batch);
        }
    }

    private void handleBatch(List<Delivery> deliveries, JetStreamBatchHandler batch) {
        try {
            deliveries.removeIf(failures::giveUpAgain);
            if (!deliveries.isEmpty()) {
                call(deliveries, batch);
            }
        } finally {
            acknowledgeTogether();
        }
    }

    private void call(List<Delivery> deliveries, JetStreamBatchHandler batch) {
        deliveries.forEach(delivery -> counters.countReceived());
        List<Message> messages = deliveries.stream().map(Delivery::message).toList();
        ListenerObserver.Call call = () -> batch.onMessages(messages, new DeliveryBatch(deliveries));
        if (observer.observe(messages.get(0), call, e -> batchFailed(deliveries, e))) {
            deliveries.forEach(this::succeeded);
        }
    }

    private void batchFailed(List<Delivery> deliveries, Throwable failure) {
        if (failure instanceof BatchFailureException partly) {
            settle(deliveries, partly.getFailures());
        } else {
            deliveries.forEach(delivery -> failed(delivery, failure));
        }
    }

    private void settle(List<Delivery> deliveries, Map<Integer, Throwable> failures) {
        for (int i = 0; i < deliveries.size(); i++) {
            Throwable failure = failures.get(i);
            if (failure == null) {
                succeeded(deliveries.get(i));
            } else {
                failed(deliveries.get(i), failure);
            }
        }
    }

    /** Waits for a delivery, and adds more until the batch is full or its wait has elapsed; returns false if the sentinel was dequeued. */
    private boolean fill(List<Delivery> deliveries) throws InterruptedException {
        Delivery next = queue.take();
        long deadline = System.nanoTime() + settings.batchWait().toNanos();
        while (next != null && next != end) {
            deliveries.add(next);
            current.add(next);
            next = deliveries.size() < settings.batchSize()
                    ? queue.poll(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)
                    : null;
        }
        return next != end;
    }

    private void succeeded(Delivery delivery) {
        counters.countProcessed();
        failures.succeeded(delivery);
        switch (settings.ackMode()) {
            case AUTO, NONE -> acknowledge(delivery);
            case CONFIRMED -> confirm(delivery);
            case BATCH -> unacknowledged.add(delivery);
            case MANUAL -> {
                if (!delivery.isSettled()) {
                    log.debug("Listener '{}' returned without settling {}", settings.id(), delivery);
                }
            }
        }
    }

    private void acknowledge(Delivery delivery) {
        try {
            delivery.ack();
        } catch (RuntimeException e) {
            log.warn(
                    "Listener '{}' handled {}, but could not acknowledge it: it will be redelivered",
                    settings.id(),
                    delivery,
                    e);
        }
    }

    private void confirm(Delivery delivery) {
        for (int attempt = 1;
                attempt <= CONFIRMATIONS && !Thread.currentThread().isInterrupted();
                attempt++) {
            try {
                delivery.ackSync();
                return;
            } catch (NatsTimeoutException | IllegalStateException e) {
                log.warn(
                        "Listener '{}' handled {}, but attempt {} to acknowledge it failed",
                        settings.id(),
                        delivery,
                        attempt,
                        e);
            }
        }
    }

    /** Ends a batch. */
    private void acknowledgeTogether() {
        unacknowledged.forEach(this::acknowledge);
        unacknowledged.clear();
        int handled = current.size();
        current.clear();
        if (handled > 0) {
            listener.released(handled);
        }
    }

    private void failed(Delivery delivery, Throwable failure) {
        counters.countFailed();
        if (listener.isStopping() && delivery.canGoBack()) {
            // interrupted code rarely throws an InterruptedException, and an interrupt is not the message's fault
            log.info(
                    "Listener '{}' was interrupted at {}, which is returned to the server: {}",
                    settings.id(),
                    delivery,
                    failure.toString());
            delivery.giveBack();
        } else {
            failures.failed(delivery, failure);
        }
    }
}
