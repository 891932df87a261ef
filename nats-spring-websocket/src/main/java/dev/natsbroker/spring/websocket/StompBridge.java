package dev.natsbroker.spring.websocket;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs this instance's part of the application's STOMP broker. It starts after the NATS connection and before Spring's broker and the web
 * server, and stops after those two. Its control thread checks the link and owns the {@link RegistryExchange}.
 */
final class StompBridge implements SmartLifecycle, SmartInitializingSingleton {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
    private static final int HEARTBEATS_PER_TIMEOUT = 3;
    private static final Logger log = OneLineLogger.of(StompBridge.class);

    private final InstanceLink link;
    private final StompSubjects subjects;
    private final MessageForwarder forwarder;
    private final SharedUserRegistry registry;
    private final RegistryExchange exchange;
    private final Duration heartbeatInterval;
    private volatile @Nullable ScheduledExecutorService control;

    StompBridge(
            InstanceLink link,
            StompSubjects subjects,
            MessageForwarder forwarder,
            SharedUserRegistry registry,
            Duration instanceTimeout) {
        this.link = link;
        this.subjects = subjects;
        this.forwarder = forwarder;
        this.registry = registry;
        this.exchange = new RegistryExchange(link.instance(), registry, this::send, System::nanoTime, instanceTimeout);
        this.heartbeatInterval = instanceTimeout.dividedBy(HEARTBEATS_PER_TIMEOUT);
    }

    /** By now the channels have all other interceptors. */
    @Override
    public void afterSingletonsInstantiated() {
        forwarder.interceptChannels();
        registry.onChange(session -> execute(() -> noteChange(session)));
    }

    @Override
    public void start() {
        ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor(new FreshThreads("nats-stomp-control-"));
        control = thread;
        link.start(this::receive, () -> execute(this::check));
        // Browsers connect only after the first check has subscribed.
        CompletableFuture.runAsync(logged(this::check), thread).join();
        repeat(thread, CHECK_INTERVAL, this::check);
        repeat(thread, heartbeatInterval, () -> {
            exchange.heartbeat();
            link.tidy();
        });
    }

    private void check() {
        if (link.check()) {
            exchange.join();
        }
    }

    /** Changes that are already queued go into the same report. */
    private void noteChange(SessionKey session) {
        exchange.changed(session);
        execute(exchange::sendChanges);
    }

    private void receive(StompSubjects.Kind kind, String instance, byte[] message) {
        switch (kind) {
            case BROKER -> forwarder.deliverToSubscribers(message);
            case USER -> forwarder.deliverToUser(message);
            case REGISTRY -> {
                RegistryReport report = JsonMapper.shared().readValue(message, RegistryReport.class);
                execute(() -> exchange.receive(instance, report));
            }
        }
    }

    /** Reports are not kept for later: after an outage the instances exchange snapshots. */
    private void send(RegistryReport report) {
        if (link.isSubscribed()) {
            link.send(subjects.registry(), JsonMapper.shared().writeValueAsBytes(report));
        }
    }

    private void execute(Runnable task) {
        ScheduledExecutorService thread = control;
        try {
            if (thread != null) {
                thread.execute(logged(task));
            }
        } catch (RejectedExecutionException stopped) {
            log.debug("The user registry is no longer shared", stopped);
        }
    }

    private static void repeat(ScheduledExecutorService thread, Duration interval, Runnable task) {
        thread.scheduleWithFixedDelay(logged(task), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** An exception would silently end a repeated task. */
    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error("Cannot keep in touch with the other instances; trying again", e);
            }
        };
    }

    @Override
    public void stop() {
        ScheduledExecutorService thread = control;
        control = null;
        if (thread != null) {
            // Only after the last report has been handled, which would bring its users back.
            if (Threads.finish(thread, STOP_LIMIT)) {
                exchange.leave();
            } else {
                thread.shutdownNow();
            }
            link.stop();
        }
    }

    @Override
    public boolean isRunning() {
        return control != null;
    }

    @Override
    public int getPhase() {
        return DefaultNatsConnectionFactory.PHASE + 1;
    }

    InstanceLink link() {
        return link;
    }

    int otherInstances() {
        return registry.remote().instances().size();
    }
}
