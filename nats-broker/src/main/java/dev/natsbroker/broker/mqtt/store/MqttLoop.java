package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of MQTT that no read has caused on an event loop: messages, timers, tasks of other threads. Tasks run in order and never within
 * their caller, and their output is flushed together.
 */
public final class MqttLoop {

    private static final int TURN_TASKS_MAX = 1024;

    /** A task that takes its place before it may run. The tasks behind it wait, and whoever releases it calls {@link #wake}. */
    interface Reservation extends Runnable {
        boolean isReleased();
    }

    private final LoopContext context;
    private final Clients clients;
    private final BrokerClock clock;
    private final Supplier<BrokerOptions> options;
    private final MqttCounters counters;
    private final MqttDeliveries deliveries;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isAwake = new AtomicBoolean();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final List<Runnable> afterFlush = new ArrayList<>();
    private final OutboundMessage outbound = new OutboundMessage();
    private @Nullable Nuid nuid;
    private long uncountedHeldBytes;

    /** Wraps an event loop; {@code deliveries} is the server's. */
    public MqttLoop(
            LoopContext context,
            MqttDeliveries deliveries,
            Clients clients,
            BrokerClock clock,
            Supplier<BrokerOptions> options,
            MqttCounters counters) {
        this.context = context;
        this.counters = counters;
        this.clients = clients;
        this.clock = clock;
        this.options = options;
        this.deliveries = deliveries;
    }

    /** Runs {@code task} on the loop. Any thread. */
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    /** Any thread. */
    void reserve(Reservation task) {
        tasks.add(task);
    }

    /** Any thread. */
    void wake() {
        if (!isAwake.get() && !isAwake.getAndSet(true)) {
            context.tryExecute(this::runTurn);
        }
    }

    /** Passes a copy of the message to {@code receiver} on the loop, unless too much is queued. Called on the thread of {@code batch}. */
    public boolean offer(Message message, DeliveryBatch batch, Consumer<MessageSnapshot> receiver) {
        return deliveries.offer(this, message, batch, receiver);
    }

    /** The memory of the messages in this loop's queue. Any thread. */
    AtomicLong queuedBytes() {
        return queuedBytes;
    }

    /** Runs {@code task} once the output so far has reached the connections' queues. */
    public void afterFlush(Runnable task) {
        afterFlush.add(task);
        execute(() -> {});
    }

    private void runTurn() {

        for (int i = 0; i < TURN_TASKS_MAX && hasReleasedTask(); i++) {
            run(tasks.remove());
        }
        try {
            context.flush();
            afterFlush.forEach(Runnable::run);
            afterFlush.clear();
            context.batch().takeStallNanos(); // or it would stall whichever client is read next
        } finally {
            isAwake.set(false);
            if (hasReleasedTask() && !isAwake.getAndSet(true)) {
                context.executeNext(this::runTurn);
            }
        }
    }

    private boolean hasReleasedTask() {
        Runnable next = tasks.peek();
        return next instanceof Reservation reservation ? reservation.isReleased() : next != null;
    }

    void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            log().caught(e);
            log().refused(Level.ERROR, RefusalCause.INTERNAL_ERROR.of("MQTT task failed: " + e));
        }
        context.batch().flushIfWide();
    }

    /** Runs {@code task} after a delay on the broker's clock. */
    public Timers.Timer after(Duration delay, Runnable task) {
        return context.timers().after(delay.toNanos(), () -> {
            task.run();
            execute(() -> {}); // for the flush
        });
    }

    /** Cancels a timer. */
    public void cancel(Timers.@Nullable Timer timer) {
        context.timers().cancel(timer);
    }

    /** Counts the memory of messages that wait for the loop's clients; negative when it is freed. */
    public void hold(long bytes) {
        uncountedHeldBytes += bytes;
        if (Math.abs(uncountedHeldBytes) >= MqttDeliveries.STEP_BYTES) {
            deliveries.hold(uncountedHeldBytes);
            uncountedHeldBytes = 0;
        }
    }

    /** Whether these messages of all loops exceed their share of the heap. */
    public boolean holdsTooMuch() {
        return deliveries.holdsTooMuch(uncountedHeldBytes);
    }

    /** A new unique token. */
    public String uniqueId() {
        if (nuid == null) {
            nuid = new Nuid(context.random());
        }
        return nuid.next();
    }

    /** The loop's buffer for one message at a time. */
    public OutboundMessage outbound() {
        return outbound;
    }

    /** The event loop. */
    public LoopContext context() {
        return context;
    }

    /** The broker's clients. */
    public Clients clients() {
        return clients;
    }

    /** The current options. */
    public BrokerOptions options() {
        return options.get();
    }

    /** The time of JetStream, which the servers of a cluster share, in milliseconds since 1970. */
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.epochNanos());
    }

    /** Counts an event. */
    public void count(MqttCounters.Event event) {
        count(event, 1);
    }

    /** Counts several events. */
    public void count(MqttCounters.Event event, int count) {
        counters.add(event, count);
    }

    /** The server's log. */
    public ServerLog log() {
        return clients.log();
    }
}
