package dev.natsbroker.spring.config;

import dev.natsbroker.spring.event.NatsListenerEvent;
import dev.natsbroker.spring.listener.AbstractNatsListenerContainer;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;

/**
 * Registry of an application's listener containers by id. Starts and stops them with the application context; listeners may be added and
 * removed at any time. Their state changes are published as {@link NatsListenerEvent}s.
 *
 * <p>Thread-safe. The lock serializes registration and removal with starting and stopping; lookups do not take it.
 *
 * @since 0.1.0
 */
public final class NatsListenerEndpointRegistry implements SmartLifecycle, ApplicationEventPublisherAware {
    /** Name of the bean. */
    public static final String BEAN_NAME = "natsListenerEndpointRegistry";

    private final Object lock = new Object();

    /** Listeners read it when they start, without the lock. */
    private final Map<String, StreamListenerContainer> ofStreams = new ConcurrentHashMap<>();

    private final Map<String, NatsListenerContainer> containers = new ConcurrentHashMap<>();
    private final Map<String, Supplier<List<ListenerOperation>>> operations = new ConcurrentSkipListMap<>();

    /** Listeners that were running when the registry was stopped, to be restarted when a paused application resumes. */
    private final Set<String> stoppedWhileRunning = ConcurrentHashMap.newKeySet();

    private final List<Consumer<NatsListenerContainer>> observers = new CopyOnWriteArrayList<>();
    private final List<Consumer<NatsListenerContainer>> removalObservers = new CopyOnWriteArrayList<>();
    private volatile @Nullable ApplicationEventPublisher events;
    private volatile boolean running;
    private volatile boolean keepsResponders;

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        this.events = publisher;
    }

    /** Calls {@code observer} for each current and future listener. */
    public void onRegistration(Consumer<NatsListenerContainer> observer) {
        synchronized (lock) {
            observers.add(observer);
            containers.values().forEach(observer);
        }
    }

    /**
     * Calls {@code observer} for each listener that is removed, before its id can be used again.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void onRemoval(Consumer<NatsListenerContainer> observer) {
        removalObservers.add(observer);
    }

    /**
     * Registers a listener, and starts it immediately if this registry is running and the listener has auto-startup enabled. A listener that
     * fails to start is not registered.
     *
     * @return the listener's container
     * @throws IllegalArgumentException if the id is already in use or the endpoint is invalid
     */
    public NatsListenerContainer register(NatsListenerEndpoint endpoint, NatsListenerContainerFactory factory) {
        synchronized (lock) {
            requireFree(endpoint.getId());
            NatsListenerContainer container = factory.createContainer(endpoint);
            if (container instanceof StreamListenerContainer listener) {
                ofStreams.put(endpoint.getId(), listener);
                listener.setOtherListeners(new SharedConsumers(listener, ofStreams.values()));
            }
            if (container instanceof AbstractNatsListenerContainer publishing) {
                publishing.setApplicationEventPublisher(events);
            }
            containers.put(endpoint.getId(), container);
            operations.put(endpoint.getId(), () -> endpoint.describe(factory));
            try {
                begin(container);
            } catch (RuntimeException e) {
                unregister(endpoint.getId());
                throw e;
            }
            return container;
        }
    }

    private void begin(NatsListenerContainer container) {
        for (Consumer<NatsListenerContainer> observer : observers) {
            observer.accept(container);
        }
        if (running && container.isAutoStartup()) {
            container.start();
            ServerSync.await(List.of(container));
        }
    }

    private void requireFree(String id) {
        if (containers.containsKey(id)) {
            throw new IllegalArgumentException(
                    "There already is a NATS listener with id '" + id + "'; give each an id of its own");
        }
    }

    /** Returns {@code base} or, if that id is in use, {@code base} with the first free number appended. */
    public String uniqueId(String base) {
        String id = base;
        for (int i = 2; containers.containsKey(id); i++) {
            id = base + "#" + i;
        }
        return id;
    }

    /** Stops and removes a listener; returns whether a listener with this id existed. */
    public boolean unregister(String id) {
        synchronized (lock) {
            NatsListenerContainer container = containers.remove(id);
            stoppedWhileRunning.remove(id);
            operations.remove(id);
            ofStreams.remove(id);
            if (container != null) {
                removalObservers.forEach(observer -> observer.accept(container));
                container.stop();
            }
            return container != null;
        }
    }

    /** The container of the listener with this id, null if there is none. */
    public @Nullable NatsListenerContainer findContainer(String id) {
        return containers.get(id);
    }

    /**
     * The container of the listener with this id.
     *
     * @throws IllegalArgumentException if there is none
     */
    public NatsListenerContainer getContainer(String id) {
        NatsListenerContainer container = containers.get(id);
        if (container == null) {
            throw new IllegalArgumentException(
                    "There is no NATS listener with id '" + id + "', only " + containers.keySet());
        }
        return container;
    }

    /** All containers, in no particular order. */
    public Collection<NatsListenerContainer> getContainers() {
        return List.copyOf(containers.values());
    }

    /**
     * Describes what all listeners receive and send, in the order of their ids.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public List<ListenerOperation> describe() {
        return operations.values().stream()
                .flatMap(listener -> listener.get().stream())
                .toList();
    }

    /** Asks the server for the lag of all JetStream listeners at once, so that reading their states waits at most a second in all. */
    public void measureLag() {
        for (NatsListenerContainer container : containers.values()) {
            if (container instanceof StreamListenerContainer jetStream) {
                jetStream.measureLag();
            }
        }
    }

    /** Starts a listener, even if its auto-startup is disabled. */
    public void start(String id) {
        NatsListenerContainer container = getContainer(id);
        container.start();
        ServerSync.await(List.of(container));
    }

    /** Stops a listener: it accepts no more messages, and running handlers are allowed to finish. */
    public void stop(String id) {
        getContainer(id).stop();
    }

    /** Pauses one listener, see {@link NatsListenerContainer#pause()}. */
    public void pause(String id) {
        getContainer(id).pause();
    }

    /**
     * Has one listener replay, see {@link NatsListenerContainer#replayFrom}.
     *
     * @since 0.5.0
     */
    public void replayFrom(String id, Instant time) {
        getContainer(id).replayFrom(time);
    }

    /** Resumes one listener. */
    public void resume(String id) {
        NatsListenerContainer container = getContainer(id);
        container.resume();
        ServerSync.await(List.of(container));
    }

    @Override
    public void start() {
        synchronized (lock) {
            if (running) {
                return;
            }
            running = true;
            for (NatsListenerContainer container : containers.values()) {
                if (container.isAutoStartup() || stoppedWhileRunning.contains(container.getId())) {
                    container.start();
                }
            }
            stoppedWhileRunning.clear();
            ServerSync.await(containers.values());
        }
    }

    /**
     * Sets whether {@link #stop(Runnable)}, which the application context calls, leaves core listeners and services running.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setKeepResponders(boolean keep) {
        keepsResponders = keep;
    }

    private static boolean canRespond(NatsListenerContainer container) {
        return container.getKind().equals("core") || container.getKind().equals("service");
    }

    @Override
    public void stop() {
        stopAll(false, () -> {});
    }

    @Override
    public void stop(Runnable callback) {
        stopAll(keepsResponders, callback);
    }

    // Stops the containers in parallel, so that shutdown takes only as long as the slowest handler. The last one to
    // stop runs the callback.
    private void stopAll(boolean exceptResponders, Runnable callback) {
        Map<String, NatsListenerContainer> toStop = new LinkedHashMap<>();
        synchronized (lock) {
            running = false;
            containers.forEach((id, container) -> {
                if (container.isRunning() && !(exceptResponders && canRespond(container))) {
                    toStop.put(id, container);
                }
            });
            stoppedWhileRunning.addAll(toStop.keySet());
        }
        AtomicInteger left = new AtomicInteger(toStop.size() + 1);
        Runnable stopped = () -> {
            if (left.decrementAndGet() == 0) {
                callback.run();
            }
        };
        toStop.values().forEach(container -> container.stop(stopped));
        stopped.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return NatsListenerContainer.PHASE;
    }
}
