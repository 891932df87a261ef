package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import dev.natsbroker.spring.topology.Topology;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import io.nats.client.api.FeatureConfiguration;
import io.nats.client.api.StreamConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Declared streams, buckets and consumers, on the default connection. */
@Configuration(proxyBeanMethods = false)
class NatsTopologyConfiguration {

    static final String TOPOLOGY = "natsTopology";
    static final String PROVISIONER = "natsTopologyProvisioner";

    @Bean
    static EarlyProvisioning natsEarlyProvisioning(ConfigurableListableBeanFactory beans) {
        return new EarlyProvisioning(beans);
    }

    @Bean(TOPOLOGY)
    @ConditionalOnMissingBean
    Topology natsTopology(
            NatsProperties properties,
            ObjectProvider<StreamConfiguration> streams,
            ObjectProvider<FeatureConfiguration> buckets,
            ObjectProvider<ConsumerDeclaration> consumers) {
        return TopologyMapping.topology(
                properties.getJetstream(), streams.orderedStream(), buckets.orderedStream(), consumers.orderedStream());
    }

    @Bean
    ApplicationPermissions natsApplicationPermissions(
            ConfigurableApplicationContext context, NatsProperties properties) {
        return new ApplicationPermissions(context, properties);
    }

    @Bean(PROVISIONER)
    @ConditionalOnMissingBean
    TopologyProvisioner natsTopologyProvisioner(
            NatsConnectionFactory connectionFactory, Topology topology, NatsProperties properties) {
        NatsProperties.JetStream jetStream = properties.getJetstream();
        return new TopologyProvisioner(
                connectionFactory, topology, jetStream.getProvision(), jetStream.getProvisionTimeout());
    }

    @Bean
    ListenerSubjectsProvisioner natsListenerSubjectsProvisioner(
            ObjectProvider<NatsListenerEndpointRegistry> registries) {
        return new ListenerSubjectsProvisioner(registries);
    }
}
