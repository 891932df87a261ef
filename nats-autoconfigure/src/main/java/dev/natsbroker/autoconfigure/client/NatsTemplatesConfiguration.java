package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.ReplyThreads;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.PayloadFormats;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Configuration for converters and templates. Lazy, because an application that only has listeners needs no templates. */
@Configuration(proxyBeanMethods = false)
@Lazy
class NatsTemplatesConfiguration {

    @Bean
    TemplateAssembly natsTemplateAssembly(
            PayloadConverters converters,
            ObjectProvider<ObservationRegistry> registry,
            ObjectProvider<SendObservationConvention> convention,
            ObjectProvider<SendInterceptor> interceptors,
            NatsProperties properties) {
        return new TemplateAssembly(
                converters,
                registry.getIfUnique(() -> ObservationRegistry.NOOP),
                convention.getIfUnique(),
                properties.getObservation().sampling(),
                SendInterceptors.ofBeans(interceptors),
                new ReplyThreads());
    }

    @Bean
    @ConditionalOnMissingBean(NatsOperations.class)
    NatsTemplate natsTemplate(
            TemplateAssembly assembly, NatsConnectionFactory connectionFactory, NatsProperties properties) {
        return assembly.natsTemplate(connectionFactory, properties);
    }

    @Bean
    @ConditionalOnMissingBean(JetStreamOperations.class)
    JetStreamTemplate jetStreamTemplate(
            TemplateAssembly assembly, NatsConnectionFactory connectionFactory, NatsProperties properties) {
        return assembly.jetStreamTemplate(connectionFactory, properties.getJetstream());
    }

    @Bean
    @ConditionalOnMissingBean
    PayloadConverters natsPayloadConverters(ConfigurableListableBeanFactory beans, NatsProperties properties) {
        return PayloadFormats.converters(beans, properties.getCloudEvents().getMode())
                .withPayloadClassHeader(properties.isPayloadClassHeader());
    }
}
