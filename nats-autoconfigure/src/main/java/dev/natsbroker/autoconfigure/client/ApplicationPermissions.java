package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.permission.UserPermissions;
import dev.natsbroker.spring.topology.Topology;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Works out the permissions of each connection from the application's beans and properties, and logs them if asked to.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ApplicationPermissions implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger log = LoggerFactory.getLogger(ApplicationPermissions.class);

    private final ConfigurableApplicationContext context;
    private final NatsProperties properties;

    ApplicationPermissions(ConfigurableApplicationContext context, NatsProperties properties) {
        this.context = context;
        this.properties = properties;
    }

    public UserPermissions of(NatsConnectionFactory connection) {
        NatsConnectionProperties own = properties.getConnections().getOrDefault(connection.getName(), properties);
        UserPermissions permissions =
                new UserPermissions(connection, own.getInboxPrefix(), context.getBean(Topology.class));
        context.getBeanProvider(NatsListenerEndpointRegistry.class)
                .forEach(registry -> permissions.addListeners(registry.getContainers(), registry.describe()));
        if (connection.getName().equals(NatsConnections.DEFAULT)) {
            permissions.addDeclarations(properties.getJetstream().getProvision());
            addBuckets(permissions);
        }
        return permissions;
    }

    private void addBuckets(UserPermissions permissions) {
        if (properties.getCache().isEnabled()) {
            permissions.addBucket(properties.getCache().getBucket());
        }
        // By name, because its class needs Spring Session.
        if (context.containsBean(getClass().getPackageName() + ".NatsSessionAutoConfiguration")) {
            permissions.addBucket(properties.getSession().getBucket());
        }
        // That bean is lazy, and exists only if something uses it.
        if (context.getBeanFactory().containsSingleton("natsLockRegistry")) {
            permissions.addBucket(properties.getLock().getBucket());
        }
        AvroProperties avro = properties.getAvro();
        if (avro.getSchemaBucket() != null) {
            permissions.addSchemaBucket(
                    avro.getSchemaBucket(),
                    avro.isRegister(),
                    properties.getJetstream().getProvision());
        }
    }

    /** By now the bindings of Spring Cloud Stream have registered their listeners too. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (properties.isPrintPermissions() && event.getApplicationContext().equals(context)) {
            for (NatsConnectionFactory connection :
                    context.getBean(NatsConnections.class).getAll()) {
                log.info(
                        "The user of NATS connection '{}' needs these permissions, and those for other subjects that your code uses:\n{}",
                        connection.getName(),
                        of(connection).toConfiguration());
            }
        }
    }
}
