package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/**
 * Gives the listeners' consumers their new subjects before the streams get them, and before the outbox or a web request publishes. Listeners start
 * last, and by then the instances of the old release would have moved the consumers past the first such messages.
 */
final class ListenerSubjectsProvisioner implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(ListenerSubjectsProvisioner.class);

    private final ObjectProvider<NatsListenerEndpointRegistry> registries;
    private volatile boolean running;

    ListenerSubjectsProvisioner(ObjectProvider<NatsListenerEndpointRegistry> registries) {
        this.registries = registries;
    }

    @Override
    public void start() {
        running = true;
        registries.forEach(ListenerSubjectsProvisioner::addSubjects);
    }

    /** A listener meets a failure again at its start, where its own policy applies. */
    private static void addSubjects(NatsListenerEndpointRegistry registry) {
        for (NatsListenerContainer listener : registry.getContainers()) {
            try {
                if (listener instanceof StreamListenerContainer jetStream && listener.isAutoStartup()) {
                    jetStream.addSubjects();
                }
            } catch (NatsConnectionException e) { // each further one would wait for its timeout too
                log.info("Consumers get new subjects only when their listeners start: {}", e.getMessage());
                return;
            } catch (NatsException | IllegalArgumentException e) {
                log.debug("The consumer of listener '{}' cannot be updated before its start", listener.getId(), e);
            }
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return TopologyProvisioner.PHASE - 1;
    }
}
