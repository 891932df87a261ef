package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import org.apache.avro.Schema;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for the {@code /actuator/natsschemas} endpoint.
 *
 * @since 0.6.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass({BucketSchemaRegistry.class, Schema.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(BucketSchemaRegistry.class)
@ConditionalOnAvailableEndpoint(NatsSchemasEndpoint.class)
public final class NatsSchemasEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    NatsSchemasEndpoint natsSchemasEndpoint(BucketSchemaRegistry registry) {
        return new NatsSchemasEndpoint(registry);
    }
}
