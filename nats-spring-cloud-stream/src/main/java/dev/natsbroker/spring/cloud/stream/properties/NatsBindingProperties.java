package dev.natsbroker.spring.cloud.stream.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.cloud.stream.binder.BinderSpecificPropertiesProvider;

/** NATS-specific properties of a binding. The annotation is for the defaults of all bindings, which have the same names. */
@ConfigurationProperties("spring.cloud.stream.nats.default")
public class NatsBindingProperties implements BinderSpecificPropertiesProvider {
    /** Input bindings. */
    @NestedConfigurationProperty
    private NatsConsumerProperties consumer = new NatsConsumerProperties();

    /** Output bindings. */
    @NestedConfigurationProperty
    private NatsProducerProperties producer = new NatsProducerProperties();

    @Override
    public NatsConsumerProperties getConsumer() {
        return consumer;
    }

    public void setConsumer(NatsConsumerProperties consumer) {
        this.consumer = consumer;
    }

    @Override
    public NatsProducerProperties getProducer() {
        return producer;
    }

    public void setProducer(NatsProducerProperties producer) {
        this.producer = producer;
    }
}
