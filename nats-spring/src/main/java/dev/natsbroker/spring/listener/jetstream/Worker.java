package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import dev.natsbroker.spring.listener.jetstream.handling.DeliveryQueue;
import dev.natsbroker.spring.listener.jetstream.handling.GatheredAcks;
import dev.natsbroker.spring.listener.jetstream.handling.Interrupts;
import dev.natsbroker.spring.listener.jetstream.handling.ListenerObserver;
import dev.natsbroker.spring.listener.jetstream.handling.Settlement;
import dev.natsbroker.spring.listener.jetstream.handling.SlicedBatch;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.SchemaWait;
import dev.natsbroker.spring.transaction.AbortedTransactions;
import dev.natsbroker.spring.transaction.RolledBackException;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Takes deliveries from the queue and calls the handler, on a thread of its own. */
final class Worker implements Runnable {
    private static final Logger log = OneLineLogger.of(Worker.class);
    private static final int CONFIRMATIONS = 3;

    private final ListenerSettings settings;
    private final DeliveryQueue<ListenerDelivery> queue;
    private final Lock filling;
    private final NatsClock clock;
    private final @Nullable JetStreamMessageHandler handler;
    private final @Nullable JetStreamBatchHandler batchHandler;
    private final ListenerObserver observer;
    private final ListenerCounters counters;
    private final Counters ofContainer;
    private final WorkerListener listener;
    private final GatheredAcks gathered;
    private final AtomicBoolean hasWarnedOfRollback;
    private final AbortedTransactions aborted;

    /** Handled deliveries that are acknowledged when their batch ends. */
    private final List<ListenerDelivery> unacknowledged = new ArrayList<>();

    /** The deliveries of the batch, as they were taken from the queue; added by the worker, read by the thread that signals progress. */
    private final Queue<List<ListenerDelivery>> current = new ConcurrentLinkedQueue<>();

    private final boolean acknowledges;
    private final CallPublishes.Collector publishes = new CallPublishes.Collector();
    private final PublishingCalls publishing = new PublishingCalls();

    /** The deliveries of the current call that have succeeded, unless one of its publishes fails. */
    private final List<ListenerDelivery> published = new ArrayList<>();

    private int currentCount;
    private ThreadContext context = ThreadContext.EMPTY;
    private volatile @Nullable ListenerDelivery single;
    private volatile @Nullable Thread thread;
    private volatile boolean hasWaitedForSchema;

    /** Callbacks of a worker, invoked on its thread. */
    interface WorkerListener {
        /** The container no longer holds this many deliveries. */
        void released(int deliveries);

        /** The worker has ended. */
        void ended();

        Settlement.Stop stopState();
    }

    /**
     * Creates a worker with either a message handler or a batch handler.
     *
     * @param filling held by the one worker of the queue that fills a batch
     */
    Worker(
            JetStreamConsumption.Parts parts,
            DeliveryQueue<ListenerDelivery> queue,
            Lock filling,
            Handlers handlers,
            WorkerListener listener) {
        this.observer = parts.observer();
        this.counters = parts.counters().handled;
        this.ofContainer = parts.counters();
        this.hasWarnedOfRollback = parts.counters().hasWarnedOfRollback;
        this.settings = parts.settings();
        this.gathered = new GatheredAcks(settings.id(), parts.scheduler());
        this.aborted = new AbortedTransactions(settings.id(), parts.counters().transactions);
        this.queue = queue;
        this.filling = filling;
        this.clock = parts.clock();
        this.handler = handlers.single();
        this.batchHandler = handlers.batch();
        this.listener = listener;
        this.acknowledges =
                JetStreamConsumption.isAcknowledged(parts.consumer(), settings) && settings.ackMode() != AckMode.MANUAL;
    }

    /** Either a message handler or a batch handler; with a selector if the listener is a class. */
    record Handlers(
            @Nullable JetStreamMessageHandler single,
            @Nullable JetStreamBatchHandler batch,
            @Nullable HandlerSelector selector) {

        /** The arguments of a method are marked when they are resolved, which most methods never need. */
        Handlers {
            JetStreamMessageHandler one = single;
            JetStreamBatchHandler many = batch;
            if (one != null && !(one instanceof JetStreamMethodHandler)) {
                single = (message, ack) -> one.onMessage(CopiedHeaders.mark(message), ack);
            }
            if (many != null && !(many instanceof JetStreamBatchMethodHandler)) {
                batch = (messages, ack) -> {
                    messages.forEach(CopiedHeaders::mark);
                    many.onMessages(messages, ack);
                };
            }
        }

        Handlers(@Nullable JetStreamMessageHandler single, @Nullable JetStreamBatchHandler batch) {
            this(single, batch, null);
        }

        /** Called before the consumer's first message. */
        void use(ConsumerInfo consumer) {
            if (single instanceof JetStreamMethodHandler method) {
                method.use(consumer);
            }
        }
    }

    /** Calls {@code action} for each delivery in progress or not yet acknowledged. May be called by any thread. */
    void forEachHeld(Consumer<ListenerDelivery> action) {
        ListenerDelivery one = single;
        if (one != null) {
            action.accept(one);
        }
        current.forEach(taken -> taken.forEach(action));
        publishing.deliveries().forEach(action);
    }

    @Nullable
    ListenerDelivery newestHeld() {
        ListenerDelivery newest = single;
        for (List<ListenerDelivery> taken : current) {
            newest = taken.get(taken.size() - 1);
        }
        return newest;
    }

    /** Interrupts the handler. */
    void interrupt() {
        forEachHeld(ListenerDelivery::noteInterrupt);
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        context = ThreadContext.capture();
        ScopedValue.Carrier scope = aborted.addTo(CurrentHandler.of(observer.container()));
        try {
            (acknowledges ? publishes.addTo(scope) : scope).run(this::handleAll);
        } finally {
            scope.run(this::awaitPublishes);
            thread = null;
            listener.ended();
        }
    }

    private void handleAll() {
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
        }
    }

    private void awaitPublishes() {
        try {
            if (listener.stopState() != Settlement.Stop.INTERRUPTING) { // or a handler may have had the interrupt
                publishing.awaitAll();
            }
        } catch (InterruptedException e) {
            log.debug("Listener '{}' waits no longer for its publishes", settings.id(), e);
        }
        publishing.abandon().forEach(delivery -> giveBack(delivery, "its publishes are not acknowledged yet"));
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
                gathered.send();
                single = null;
            } else {
                gathered.sendSoon();
            }
            listener.released(1);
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
        if (isKeptFromHandler(delivery)) {
            return;
        }
        counters.countReceived();
        Message message = delivery.message();
        if (handler == null || observer.observe(message, () -> deliver(delivery, handler), e -> settle(delivery, e))) {
            settle(delivery, null);
        }
        endCall();
    }

    private void endCall() {
        if (!publishes.isEmpty()) {
            settleAfter(Objects.requireNonNull(publishes.take()));
        }
        hasWaitedForSchema = false;
        context.restore();
    }

    private void settleAfter(CallPublishes made) {
        List<ListenerDelivery> deliveries = List.copyOf(published);
        published.clear();
        if (made.isFinished()) {
            Throwable failure = made.failure();
            deliveries.forEach(delivery -> settle(delivery, failure));
        } else if (!deliveries.isEmpty()) {
            publishing.add(
                    made,
                    deliveries,
                    (held, failure) -> CurrentHandler.of(observer.container()).run(() -> settleLater(held, failure)));
        }
    }

    /** Runs on any thread, and so leaves alone the acknowledgements that the worker gathers. */
    private void settleLater(List<ListenerDelivery> deliveries, @Nullable Throwable failure) {
        try {
            for (ListenerDelivery delivery : deliveries) {
                if (failure == null) {
                    countSuccess(delivery);
                } else {
                    counters.countFailed();
                    settleAs(delivery, failure);
                }
            }
            if (failure == null && settings.ackMode() == AckMode.CONFIRMED) {
                confirmTogether(deliveries);
            } else if (failure == null) {
                Delivery.ackTogether(deliveries, false);
            }
        } catch (RuntimeException e) {
            log.warn("Listener '{}' could not settle {}: it will be redelivered", settings.id(), deliveries.get(0), e);
        }
    }

    private void deliver(ListenerDelivery delivery, JetStreamMessageHandler handler) throws Exception {
        try {
            deliverOnce(delivery, handler);
        } catch (Exception e) {
            if (delivery.isSettled() || Interrupts.hasHit(delivery) || !aborted.deservesRepeat(e)) {
                throw e;
            }
            deliverOnce(delivery, handler);
        }
    }

    private void deliverOnce(ListenerDelivery delivery, JetStreamMessageHandler handler) throws Exception {
        aborted.beginCall();
        SchemaWait.run(() -> handler.onMessage(delivery.message(), delivery), () -> mayWaitForSchema(delivery));
        Interrupts.check(delivery);
    }

    private boolean mayWaitForSchema(ListenerDelivery delivery) {
        boolean waits = delivery.consumer().waitsForSchemas() && listener.stopState() == Settlement.Stop.NOT_BEGUN;
        if (waits) {
            hasWaitedForSchema = true;
        }
        return waits;
    }

    /** Whether the current call has had to wait for a schema. May be called by any thread. */
    boolean hasWaitedForSchema() {
        return hasWaitedForSchema;
    }

    /** Settles a message that is left for the next start or another release, only awaits its dead letter, or is in the wrong partition; returns whether it was one. */
    private boolean isKeptFromHandler(ListenerDelivery delivery) {
        ConsumerState consumer = delivery.consumer();
        if (consumer.hasLeftForNextStart()) {
            consumer.leaveForNextStart(delivery);
            return true;
        }
        if (consumer.schedules().contains(delivery.message())) {
            consumer.passSchedule(delivery);
            return true;
        }
        if (listener.stopState() == Settlement.Stop.INTERRUPTING) { // taken too late to be marked as interrupted
            counters.countReceived();
            settle(delivery, Interrupts.failure());
            return true;
        }
        if (consumer.otherReleases().takeUnasked(delivery)
                || consumer.failures().giveUpAgain(delivery)) {
            return true;
        }
        RuntimeException objection = consumer.objectionTo(delivery.message());
        if (objection != null) {
            counters.countReceived();
            settle(delivery, objection);
            endCall();
        }
        return objection != null;
    }

    private void handleBatches(JetStreamBatchHandler batch) throws InterruptedException {
        for (List<List<ListenerDelivery>> taken = nextBatch(); !taken.isEmpty(); taken = nextBatch()) {
            handleBatch(taken, batch);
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

    private void handleBatch(List<List<ListenerDelivery>> taken, JetStreamBatchHandler batch) {
        try {
            List<ListenerDelivery> deliveries =
                    listener.stopState() == Settlement.Stop.INTERRUPTING ? null : SlicedBatch.of(taken);
            if (deliveries == null) {
                deliveries = new ArrayList<>(currentCount);
                taken.forEach(deliveries::addAll);
                deliveries.removeIf(this::isKeptFromHandler);
            }
            if (!deliveries.isEmpty()) {
                call(deliveries, batch);
            }
        } finally {
            acknowledgeTogether();
        }
    }

    private void call(List<ListenerDelivery> deliveries, JetStreamBatchHandler batch) {
        counters.countReceived(deliveries.size());
        BatchRun run = new BatchRun(
                batch, new ListenerDelivery.Batch(deliveries), this::mayWaitForSchema, hasWarnedOfRollback, aborted);
        if (observer.observeBatch(deliveries, run::run, e -> batchFailed(deliveries, e))) {
            batchSucceeded(deliveries);
        }
        endCall();
    }

    private void batchSucceeded(List<ListenerDelivery> deliveries) {
        if (deliveries instanceof SlicedBatch<ListenerDelivery> sliced
                && publishes.isEmpty()
                && !sliced.hasRolledBackAck()) {
            counters.countProcessed(sliced.size());
            sliced.acknowledge(settings.id(), ofContainer);
        } else {
            deliveries.forEach(delivery -> settle(delivery, null));
        }
    }

    private void batchFailed(List<ListenerDelivery> deliveries, Throwable failure) {
        for (int i = 0; i < deliveries.size(); i++) {
            settle(
                    deliveries.get(i),
                    failure instanceof BatchFailureException partly
                            ? partly.getFailures().get(i)
                            : failure);
        }
    }

    /** @param thrown null if the call has returned */
    private void settle(ListenerDelivery delivery, @Nullable Throwable thrown) {
        Throwable failure =
                thrown == null && delivery.isAckRolledBack() ? new RolledBackException(settings.id()) : thrown;
        if (failure != null) {
            Thread.interrupted(); // the flag would fail the nak or the dead letter, and end this worker
            gathered.send(); // so that a nak or a dead letter does not overtake them
            counters.countFailed();
        } else if (!publishes.isEmpty()) {
            published.add(delivery);
            return;
        }
        settleAs(delivery, failure);
    }

    private void settleAs(ListenerDelivery delivery, @Nullable Throwable failure) {
        ConsumerState consumer = delivery.consumer();
        switch (Settlement.of(failure, listener.stopState(), consumer.isOrdered(), delivery.canGoBack())) {
            case ACKNOWLEDGE -> succeeded(delivery);
            case GIVE_BACK -> giveBack(delivery, String.valueOf(failure));
            case LEAVE_FOR_NEXT_START -> consumer.leaveForNextStart(delivery);
            case HANDLE_FAILURE -> {
                consumer.otherReleases().beforeFailure(delivery);
                consumer.failures().failed(delivery, Objects.requireNonNull(failure));
            }
        }
    }

    private void giveBack(ListenerDelivery delivery, String reason) {
        log.info(
                "Listener '{}' was interrupted at {}, which is returned to the server: {}",
                settings.id(),
                delivery,
                reason);
        delivery.giveBack();
    }

    private void countSuccess(ListenerDelivery delivery) {
        counters.countProcessed();
        delivery.consumer().failures().succeeded(delivery);
    }

    private void succeeded(ListenerDelivery delivery) {
        countSuccess(delivery);
        switch (settings.ackMode()) {
            case AUTO, NONE -> acknowledge(delivery);
            case CONFIRMED -> {
                if (batchHandler != null && delivery.sharesAcks()) {
                    unacknowledged.add(delivery);
                } else {
                    confirm(delivery);
                }
            }
            case BATCH -> unacknowledged.add(delivery);
            case MANUAL -> {
                if (!delivery.isSettled()) {
                    log.debug("Listener '{}' returned without settling {}", settings.id(), delivery);
                }
            }
        }
    }

    private void acknowledge(ListenerDelivery delivery) {
        if (delivery.sharesAcks()) {
            gathered.add(delivery);
            return;
        }
        gathered.send();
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

    private void confirm(ListenerDelivery delivery) {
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

    private void confirmTogether(List<ListenerDelivery> deliveries) {
        try {
            Delivery.ackTogether(deliveries, true);
        } catch (NatsTimeoutException | IllegalStateException e) {
            log.warn(
                    "Listener '{}' handled {} messages, but could not acknowledge them together; it tries each alone",
                    settings.id(),
                    deliveries.size(),
                    e);
            deliveries.forEach(this::confirm);
        }
    }

    /** Ends a batch. */
    private void acknowledgeTogether() {
        if (settings.ackMode() == AckMode.CONFIRMED) {
            confirmTogether(unacknowledged);
        } else {
            unacknowledged.forEach(this::acknowledge);
        }
        gathered.send();
        unacknowledged.clear();
        int handled = currentCount;
        current.clear();
        currentCount = 0;
        if (handled > 0) {
            listener.released(handled);
        }
    }
}
