package io.nats.spring.boot.autoconfigure;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Has the name and the conditions of the auto-configuration in {@code io.nats:nats-spring}. */
@ConditionalOnClass(Connection.class)
public class NatsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    Connection natsConnection(Environment environment) throws Exception {
        return Nats.connect(Options.builder()
                .server(environment.getRequiredProperty("nats.spring.server"))
                .connectionName("other")
                .connectionTimeout(60_000)
                .build());
    }
}
