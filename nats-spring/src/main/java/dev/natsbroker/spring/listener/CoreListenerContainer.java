package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listener container for core NATS subjects. It unsubscribes when paused or stopped: messages already received are processed, and later
 * messages go to other members of its queue group, if any.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CoreListenerContainer extends AbstractNatsListenerContainer {
    private static final Logger log = LoggerFactory.getLogger(CoreListenerContainer.class);

    private final CoreListenerOptions options;
    private final CoreMessageProcessor processor;
    private final HandlerSlots slots;
    private final ListenerInvoker invoker;
    private final NatsClock clock;
    private volatile @Nullable CoreSubscription subscription;
    private final AtomicLong droppedBefore = new AtomicLong();
    private final @Nullable ExpiringRequests expiring;

    /** Null unless the handler's requests expire; all other messages wait in the client library. */
    private volatile @Nullable RequestBacklog backlog;

    /** Creates a stopped container that calls {@code handler}. */
    public CoreListenerContainer(
            String id,
            NatsConnectionFactory connectionFactory,
            CoreListenerOptions options,
            ListenerHandler handler,
            PayloadConverters converters,
            ListenerObservation observation) {
        super(id, connectionFactory, options.autoStartup(), options.shutdownTimeout());
        this.options = options;
        this.expiring = handler instanceof ExpiringRequests requests ? requests : null;
        this.clock = connectionFactory.getClock();
        this.slots = new HandlerSlots(id, options.concurrency(), options.executor(), clock);
        // The container's own threads are interrupted on shutdown, and so is the receiving thread when jnats' timer
        // ends the drain. An executor's threads are not.
        this.invoker =
                new ListenerInvoker(id, handler, options.timeout(), options.executor() != null || clock.canJump());
        Replies replies = new Replies(converters, options, observation);
        this.processor =
                new CoreMessageProcessor(this, invoker, options.errorHandler(), replies, observation, counters);
    }

    /** Sets what surrounds each call; call it before the container starts. */
    public void setInterceptors(@Nullable ListenerInterceptors interceptors) {
        processor.setInterceptors(interceptors);
    }

    @Override
    public String getKind() {
        return "core";
    }

    @Override
    public List<String> getSources() {
        return options.subjects().stream().map(SubjectPattern::pattern).toList();
    }

    @Override
    protected void doStart(Connection connection) {
        slots.open();
        if (expiring != null) {
            backlog = new RequestBacklog(getId(), options, expiring, slots, clock, droppedBefore);
        }
        subscribe(connection);
    }

    private void subscribe(Connection connection) {
        CoreSubscription opened = new CoreSubscription(getId(), connection, options, clock);
        subscription = opened;
        RequestBacklog waiting = backlog;
        opened.open((message, pattern) -> {
            ThreadContext.dropInherited();
            opened.checkDropped();
            Supplier<@Nullable CompletionStage<?>> work = () -> processor.process(connection, message, pattern);
            Consumer<RejectedExecutionException> rejected =
                    reason -> processor.reject(connection, message, pattern, reason);
            if (waiting == null) {
                slots.run(work, rejected, message.getSubject());
            } else {
                waiting.add(message, new HandlerSlots.Task(work, rejected));
            }
        });
    }

    @Override
    protected void doStop(Duration limit) {
        long deadline = clock.deadlineAfter(limit);
        CoreSubscription current = subscription;
        boolean drained = current == null || current.drain(limit);
        RequestBacklog waiting = backlog;
        boolean idle = (waiting == null || waiting.awaitPassed(deadline)) && slots.awaitIdle(clock.timeUntil(deadline));
        if (!drained || !idle) {
            log.warn(
                    "Listener '{}' still handles {} messages {} ms after it was stopped; they are interrupted",
                    getId(),
                    counters.inFlight(),
                    limit.toMillis());
        }
        if (current != null) {
            reportLost(current.pending() + (waiting == null ? 0 : waiting.size()));
            slots.refuse();
            forget(current);
        }
        if (waiting != null) {
            waiting.close();
        }
        slots.close();
        invoker.interruptAll();
    }

    private void reportLost(long messages) {
        if (messages > 0) {
            log.warn(
                    "Listener '{}' was stopped before it could handle {} messages on {} that had arrived; they are lost",
                    getId(),
                    messages,
                    getSources());
        }
    }

    private void forget(CoreSubscription current) {
        droppedBefore.addAndGet(current.dropped());
        subscription = null;
        current.close();
    }

    @Override
    protected void doPause() {
        CoreSubscription current = subscription;
        if (current != null) {
            current.beginDrain();
        }
    }

    @Override
    protected void doResume() {
        CoreSubscription current = subscription;
        if (current != null) {
            // Messages received before the pause are processed first, to preserve order.
            current.drain(options.shutdownTimeout());
            if (slots.areReceivingThreads()) {
                slots.awaitIdle(options.shutdownTimeout());
            }
            forget(current);
        }
        Connection connection = getConnectionFactory().getConnectionIfPresent();
        if (connection != null) {
            subscribe(connection);
        }
    }

    @Override
    protected @Nullable Long lag() {
        RequestBacklog waiting = backlog;
        if (waiting != null) {
            return (long) waiting.size();
        }
        CoreSubscription current = subscription;
        return current == null ? 0 : current.pending();
    }

    @Override
    protected long dropped() {
        CoreSubscription current = subscription;
        return droppedBefore.get() + (current == null ? 0 : current.dropped());
    }

    @Override
    protected @Nullable String receiveFailure() {
        CoreSubscription current = subscription;
        return current == null ? null : current.denial();
    }

    @Override
    protected Duration longestCall() {
        return slots.longestCall();
    }
}
