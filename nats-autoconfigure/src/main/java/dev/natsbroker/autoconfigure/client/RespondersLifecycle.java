package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/** Stops core listeners and services after the web server has drained, because a request in progress may need their replies. */
final class RespondersLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    /** Just after the graceful shutdown of the web server. */
    static final int PHASE = DEFAULT_PHASE - 1024 - 1;

    private static final Logger log = LoggerFactory.getLogger(RespondersLifecycle.class);
    private static final String GRACEFUL_SHUTDOWN = "webServerGracefulShutdown";

    private final ApplicationContext context;
    private volatile boolean isRunning;
    private volatile boolean isDeferred;

    RespondersLifecycle(ApplicationContext context) {
        this.context = context;
    }

    /** Not injected, because Spring would stop this bean before one that it depends on, whatever their phases. */
    private NatsListenerEndpointRegistry listeners() {
        return context.getBean(NatsListenerEndpointRegistry.BEAN_NAME, NatsListenerEndpointRegistry.class);
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (isRunning
                && context.equals(event.getApplicationContext())
                && context.containsLocalBean(GRACEFUL_SHUTDOWN)
                && !hasBeanBetween()) {
            isDeferred = true;
            listeners().setKeepResponders(true);
        }
    }

    /** The event must have its effect before the shutdown begins. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** The phase of the listeners promises such a bean that they have stopped before it. */
    private boolean hasBeanBetween() {
        for (Map.Entry<String, Lifecycle> bean :
                context.getBeansOfType(Lifecycle.class, false, false).entrySet()) {
            if (isBetween(bean.getValue()) && !bean.getKey().equals(GRACEFUL_SHUTDOWN)) {
                log.info(
                        "NATS listeners stop before the web server has drained, because of the phase of bean '{}'",
                        bean.getKey());
                return true;
            }
        }
        return false;
    }

    private boolean isBetween(Lifecycle bean) {
        return !(bean instanceof RespondersLifecycle)
                && bean instanceof Phased phased
                && phased.getPhase() >= PHASE
                && phased.getPhase() < NatsListenerContainer.PHASE;
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        isRunning = false;
        if (isDeferred) {
            listeners().setKeepResponders(false);
            listeners().stop(callback);
        } else {
            callback.run();
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
