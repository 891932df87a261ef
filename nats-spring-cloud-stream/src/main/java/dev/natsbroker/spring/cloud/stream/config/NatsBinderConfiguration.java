package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.autoconfigure.health.NatsHealthIndicator;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.cloud.stream.NatsBinder;
import dev.natsbroker.spring.cloud.stream.binding.BindingProblems;
import dev.natsbroker.spring.cloud.stream.binding.BoundFunctions;
import dev.natsbroker.spring.cloud.stream.inbound.InputBindings;
import dev.natsbroker.spring.cloud.stream.outbound.OutputBindings;
import dev.natsbroker.spring.cloud.stream.outbound.Unconfirmed;
import dev.natsbroker.spring.cloud.stream.properties.NatsBinderProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsExtendedBindingProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.NatsProvisioner;
import dev.natsbroker.spring.cloud.stream.provisioning.WildcardInputs;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import org.apiguardian.api.API;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.stream.binder.Binder;
import org.springframework.cloud.stream.config.ConsumerEndpointCustomizer;
import org.springframework.cloud.stream.config.ListenerContainerCustomizer;
import org.springframework.cloud.stream.config.ProducerMessageHandlerCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.core.MessageProducer;
import org.springframework.messaging.MessageHandler;

/**
 * Configuration of the binder. Spring Cloud Stream creates a context for it: a child of the application's, whose connection it uses, or a
 * separate one with its own connection if the binder has an environment.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(Binder.class)
@Import(OwnConnectionConfiguration.class)
@EnableConfigurationProperties({NatsBinderProperties.class, NatsExtendedBindingProperties.class})
public class NatsBinderConfiguration {

    @Bean
    BindingProblems natsBinderProblems() {
        return new BindingProblems();
    }

    @Bean
    NatsProvisioner natsBinderProvisioner(
            JetStreamOperations jetStream,
            NatsBinderProperties properties,
            NatsConnectionFactory connectionFactory,
            ObjectProvider<TopologyProvisioner> declarations,
            NatsExtendedBindingProperties extensions,
            BindingProblems problems,
            ApplicationContext context) {
        return new NatsProvisioner(
                jetStream,
                properties,
                new ServerFirst(connectionFactory, declarations),
                new WildcardInputs(new BoundFunctions(context), extensions),
                problems);
    }

    @Bean
    NatsBinder natsBinder(
            NatsProvisioner provisioner,
            NatsListenerContainerFactory listeners,
            NatsListenerEndpointRegistry registry,
            NatsOperations nats,
            JetStreamOperations jetStream,
            Unconfirmed unconfirmed,
            NatsExtendedBindingProperties properties,
            ObjectProvider<ListenerContainerCustomizer<NatsListenerContainer>> containerCustomizers,
            ObjectProvider<ConsumerEndpointCustomizer<MessageProducer>> consumerCustomizers,
            ObjectProvider<ProducerMessageHandlerCustomizer<MessageHandler>> producerCustomizers,
            BindingProblems problems,
            ObjectProvider<NatsScheduler> schedulers,
            ApplicationContext context) {
        BoundFunctions functions = new BoundFunctions(context);
        NatsBinder binder = new NatsBinder(
                provisioner,
                new InputBindings(listeners, registry, jetStream, provisioner, functions, problems),
                new OutputBindings(
                        nats, jetStream, unconfirmed, functions, () -> schedulers.getIfUnique(NatsScheduler::system)),
                properties);
        binder.setContainerCustomizer(
                (NatsListenerContainer container, String destination, String group) -> containerCustomizers
                        .orderedStream()
                        .forEach(customizer -> customizer.configure(container, destination, group)));
        binder.setConsumerEndpointCustomizer(
                (MessageProducer endpoint, String destination, String group) -> consumerCustomizers
                        .orderedStream()
                        .forEach(customizer -> customizer.configure(endpoint, destination, group)));
        binder.setProducerMessageHandlerCustomizer((MessageHandler handler, String destination) ->
                producerCustomizers.orderedStream().forEach(customizer -> customizer.configure(handler, destination)));
        return binder;
    }

    /** Applies only if the health indicator class is present, without which the inner class cannot be loaded. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class HealthConfiguration {

        /** The binder's part of {@code /actuator/health/binders}. */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnEnabledHealthIndicator("binders")
        static class IndicatorConfiguration {

            @Bean
            HealthIndicator natsBinderHealthIndicator(
                    NatsConnectionFactory connectionFactory, BindingProblems problems) {
                return new BinderHealthIndicator(new NatsHealthIndicator(connectionFactory), problems);
            }
        }
    }

    /** For a binder with its own connection. Other binders use the application's bean. */
    @Bean
    @ConditionalOnMissingBean
    Unconfirmed natsBinderUnconfirmed(NatsProperties properties) {
        return new Unconfirmed(properties.getJetstream().getPublishTimeout());
    }
}
