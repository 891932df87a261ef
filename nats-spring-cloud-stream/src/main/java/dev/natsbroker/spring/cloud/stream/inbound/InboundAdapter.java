package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.binding.BindingProblems;
import dev.natsbroker.spring.cloud.stream.binding.OutputFailures;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.core.Pausable;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.messaging.MessageChannel;

/**
 * The listeners of an input binding and the channel that they send to. From the binding's first start until it is unbound, they are registered
 * with the application's other listeners, which gives them metrics and events.
 */
final class InboundAdapter extends MessageProducerSupport implements Pausable {
    private static final Logger log = LoggerFactory.getLogger(InboundAdapter.class);
    private static final long REVIEW_MILLIS = 200;

    private final NatsListenerEndpointRegistry registry;
    private final NatsListenerContainerFactory factory;
    private final String id;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<NatsListenerContainer> containers = new CopyOnWriteArrayList<>();
    private final InputGuard guard;
    private final BindingProblems problems;
    /** Guards pausing the listeners, which the application and the input guard request independently. */
    private final Object pausing = new Object();

    private boolean isPausedByApplication;
    private boolean isPausedByGuard;
    private @Nullable ScheduledFuture<?> reviews;

    /** Describes a listener that the adapter creates. */
    interface Listener {
        /** Returns the listener's endpoint, which must not start automatically. */
        NatsListenerEndpoint endpoint(String listenerId);

        /** Applies settings that the endpoint does not cover. */
        default void customize(NatsListenerContainer container) {}

        /** Called when the binding is unbound. */
        default void ended(NatsListenerContainer container) {}
    }

    /** Creates an adapter without listeners. Listener ids will be {@code id} or derived from it. */
    InboundAdapter(
            NatsListenerEndpointRegistry registry,
            NatsListenerContainerFactory factory,
            String id,
            Map<String, MessageChannel> outputs,
            BindingProblems problems) {
        this.registry = registry;
        this.factory = factory;
        this.id = id;
        this.guard = new InputGuard(id, this::getRequiredOutputChannel, outputs);
        this.problems = problems;
        setComponentName(id);
    }

    /** Adds a listener. Must be called before the adapter starts. */
    void add(Listener listener) {
        listeners.add(listener);
    }

    /** Sends to the binding's channel; see {@link InputGuard#guarding}. */
    ChannelSender channel(boolean hasDeadLetters) {
        return guard.guarding(
                ChannelSender.of(message -> OutputFailures.rethrowFrom(() -> sendMessage(message))), hasDeadLetters);
    }

    @Override
    protected void doStart() {
        try {
            if (containers.isEmpty()) {
                listeners.forEach(this::register);
            }
            beginReviews();
            containers.forEach(container -> registry.start(container.getId()));
        } catch (RuntimeException e) {
            endReviews();
            unregister();
            throw e;
        }
    }

    /** Checks periodically, because channels do not report changes of their subscribers. */
    private void beginReviews() {
        whilePausing(() -> {
            reviews = factory.getJetStream()
                    .getScheduler()
                    .scheduleWithFixedDelay(
                            () -> whilePausing(this::review), REVIEW_MILLIS, REVIEW_MILLIS, TimeUnit.MILLISECONDS);
            review();
            problems.countFailedBy(id, this::countFailed);
        });
    }

    private void endReviews() {
        whilePausing(() -> {
            if (reviews != null) {
                reviews.cancel(false);
                reviews = null;
            }
            problems.set(id, null);
            problems.countFailedBy(id, null);
        });
    }

    private void review() {
        if (reviews == null) {
            return;
        }
        String obstacle = guard.obstacle();
        if (problems.set(id, obstacle == null ? problemOfListeners() : obstacle) && obstacle != null) {
            log.error("Binding '{}' takes no messages: {}", id, obstacle);
        }
        if (isPausedByGuard != (obstacle != null)) {
            isPausedByGuard = obstacle != null;
            applyPause();
        }
    }

    private @Nullable String problemOfListeners() {
        for (NatsListenerContainer container : containers) {
            String problem = container.getProblem();
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private long countFailed() {
        return containers.stream()
                .mapToLong(each -> each instanceof StreamListenerContainer listener ? listener.countKept() : 0)
                .sum();
    }

    private void applyPause() {
        containers.forEach(
                isPausedByApplication || isPausedByGuard
                        ? NatsListenerContainer::pause
                        : NatsListenerContainer::resume);
    }

    private void whilePausing(Runnable change) {
        synchronized (pausing) {
            change.run();
        }
    }

    private void register(Listener listener) {
        NatsListenerContainer container = registry.register(listener.endpoint(registry.uniqueId(id)), factory);
        containers.add(container);
        listener.customize(container);
    }

    private void unregister() {
        containers.forEach(container -> registry.unregister(container.getId()));
        containers.clear();
    }

    @Override
    protected void doStop() {
        endReviews();
        containers.forEach(NatsListenerContainer::stop);
    }

    @Override
    public void destroy() {
        super.destroy();
        for (int i = 0; i < containers.size(); i++) {
            listeners.get(i).ended(containers.get(i));
        }
        unregister();
    }

    @Override
    public void pause() {
        setPaused(true);
    }

    @Override
    public void resume() {
        setPaused(false);
    }

    private void setPaused(boolean paused) {
        whilePausing(() -> {
            isPausedByApplication = paused;
            applyPause();
        });
    }

    @Override
    public boolean isPaused() {
        return containers.stream().anyMatch(NatsListenerContainer::isPaused);
    }
}
