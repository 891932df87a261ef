package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Conditional;

/**
 * Logs that the configured servers take precedence over the embedded broker.
 *
 * @since 0.2.0
 */
@AutoConfiguration
@ConditionalOnClass(NatsConnectionFactory.class)
@Conditional(EmbeddedMode.Overruled.class)
public final class OverruledBrokerAutoConfiguration {
    private static final Logger log = LoggerFactory.getLogger(OverruledBrokerAutoConfiguration.class);

    /** Called by Spring. */
    public OverruledBrokerAutoConfiguration() {
        log.info(
                "The application connects to nats.servers, not to the embedded broker that nats.broker.embedded=true enables;"
                        + " set nats.broker.embedded=always to use the embedded broker");
    }
}
