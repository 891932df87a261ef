package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.autoconfigure.health.NatsHealthIndicator;
import dev.natsbroker.spring.cloud.stream.binding.BindingProblems;
import java.util.Map;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * The health of the binder's connection. Also down while an input binding accepts no messages.
 *
 * @param connection the health of the connection
 * @param problems the problems of the bindings
 */
record BinderHealthIndicator(NatsHealthIndicator connection, BindingProblems problems) implements HealthIndicator {

    @Override
    public Health health() {
        Health health = connection.health();
        Map<String, String> bindings = problems.all();
        return bindings.isEmpty()
                ? health
                : Health.down()
                        .withDetails(health.getDetails())
                        .withDetail("bindings", bindings)
                        .build();
    }
}
