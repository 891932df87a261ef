package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Prepares for the stream lookup of a binding. Waits for the connection, for the first binding only, and creates the declared streams, because
 * output bindings start before regular provisioning. Thread-safe.
 */
final class ServerFirst implements Runnable {
    private final NatsConnectionFactory connectionFactory;
    private final ObjectProvider<TopologyProvisioner> declarations;
    private final AtomicBoolean away = new AtomicBoolean();
    private final AtomicBoolean declared = new AtomicBoolean();

    ServerFirst(NatsConnectionFactory connectionFactory, ObjectProvider<TopologyProvisioner> declarations) {
        this.connectionFactory = connectionFactory;
        this.declarations = declarations;
    }

    @Override
    public void run() {
        if (connectionFactory.getConnectionIfPresent() == null && away.getAndSet(true)) {
            throw new NatsConnectionException(
                    "NATS connection '" + connectionFactory.getName()
                            + "' is still not connected; Spring Cloud Stream retries"
                            + " the binding after spring.cloud.stream.binding-retry-interval",
                    null);
        }
        connectionFactory.getConnection();
        away.set(false);
        declare();
    }

    private void declare() {
        TopologyProvisioner provisioner = declarations.getIfAvailable();
        if (provisioner == null || provisioner.isRunning() || !declared.compareAndSet(false, true)) {
            return;
        }
        try {
            provisioner.start();
        } catch (RuntimeException e) {
            // so that the application retries in its own phase, and fails as it would without bindings
            provisioner.stop();
            throw e;
        }
    }
}
