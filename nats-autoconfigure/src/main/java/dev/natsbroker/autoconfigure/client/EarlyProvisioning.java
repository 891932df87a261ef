package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import dev.natsbroker.spring.topology.Topology;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import io.nats.client.Connection;
import io.nats.client.api.FeatureConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;

/**
 * Creates the declared streams, buckets and consumers when a bean uses the default connection before the start, as in {@code @PostConstruct}.
 * Thread-safe.
 *
 * <p>Design note: that use cannot ask Spring for the declarations. It may run on a thread for which the creating one waits, or in the very class
 * that declares them. So their beans are created before the others, and noted as they appear.
 */
final class EarlyProvisioning implements BeanPostProcessor, BeanFactoryInitializer<ConfigurableListableBeanFactory> {
    private static final List<Class<?>> TYPES =
            List.of(StreamConfiguration.class, FeatureConfiguration.class, ConsumerDeclaration.class, Topology.class);

    private final ConfigurableListableBeanFactory beans;
    private final List<Object> declarations = new CopyOnWriteArrayList<>();
    private final Object lock = new Object();

    /** How many declarations the last attempt knew. */
    private int attempted = -1;

    EarlyProvisioning(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Those of static methods come first: the others need an instance of their class, which may publish. */
    @Override
    public void initialize(ConfigurableListableBeanFactory factory) {
        TYPES.stream()
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(this::isDeclaration)
                .sorted(Comparator.comparing(
                        (String name) -> beans.getBeanDefinition(name).getFactoryBeanName() != null))
                .forEach(beans::getBean);
    }

    private boolean isDeclaration(String name) {
        return !name.equals(NatsTopologyConfiguration.TOPOLOGY)
                && beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition definition
                && definition.isAutowireCandidate()
                && definition.isDefaultCandidate();
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (TYPES.stream().anyMatch(type -> type.isInstance(bean)) && isDeclaration(name) && beans.isSingleton(name)) {
            declarations.add(bean);
        } else if (bean instanceof DefaultNatsConnectionFactory factory
                && factory.getName().equals(NatsConnections.DEFAULT)
                && beans.containsBeanDefinition(NatsTopologyConfiguration.PROVISIONER)) {
            NatsProperties.JetStream properties =
                    beans.getBean(NatsProperties.class).getJetstream();
            factory.setBeforeUse(connection -> createMissing(factory, connection, properties));
        }
        return bean;
    }

    private void createMissing(
            NatsConnectionFactory factory, Connection connection, NatsProperties.JetStream properties) {
        synchronized (lock) {
            if (attempted < declarations.size()) {
                attempted = declarations.size();
                topology(properties)
                        .ifPresent(topology -> new TopologyProvisioner(
                                        factory, topology, properties.getProvision(), properties.getProvisionTimeout())
                                .createMissing(connection));
            }
        }
    }

    private Optional<Topology> topology(NatsProperties.JetStream properties) {
        return beans.containsBeanDefinition(NatsTopologyConfiguration.TOPOLOGY)
                ? Optional.of(TopologyMapping.topology(
                        properties,
                        declared(StreamConfiguration.class),
                        declared(FeatureConfiguration.class),
                        declared(ConsumerDeclaration.class)))
                : declared(Topology.class).findFirst();
    }

    private <T> Stream<T> declared(Class<T> type) {
        return declarations.stream().filter(type::isInstance).map(type::cast);
    }
}
