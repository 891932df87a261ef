package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import dev.natsbroker.spring.avro.SchemaRegistration;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.topology.Provision;
import java.time.Duration;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Avro schemas in a bucket of the default connection, for the messages of all connections. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.apache.avro.Schema")
@ConditionalOnProperty("nats.avro.schema-bucket")
class NatsAvroConfiguration {
    private static final Duration RESTORE_INTERVAL = Duration.ofSeconds(10);

    @Bean
    @ConditionalOnMissingBean
    BucketSchemaRegistry natsSchemaRegistry(NatsConnectionFactory connectionFactory, NatsProperties properties) {
        AvroProperties avro = properties.getAvro();
        Provision provision = properties.getJetstream().getProvision();
        return new BucketSchemaRegistry(
                connectionFactory,
                new BucketSchemaRegistry.Settings(
                        Objects.requireNonNull(avro.getSchemaBucket()),
                        avro.getCompatibility(),
                        avro.isRegister(),
                        provision.mayCreate(),
                        RESTORE_INTERVAL));
    }

    @Bean
    @ConditionalOnMissingBean
    SchemaRegistration natsSchemaRegistration(
            BucketSchemaRegistry registry,
            PayloadConverters converters,
            ObjectProvider<NatsListenerEndpointRegistry> listeners,
            NatsProperties properties) {
        return new SchemaRegistration(
                registry,
                converters,
                properties.getAvro().getClasses(),
                () -> listeners.stream()
                        .flatMap(each -> each.describe().stream())
                        .toList(),
                properties.getJetstream().getProvisionTimeout());
    }
}
