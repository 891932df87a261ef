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
        Health.Builder builder = Health.status(health.getStatus()).withDetails(health.getDetails());
        Map<String, Long> failed = problems.failed();
        if (!failed.isEmpty()) {
            builder.withDetail("failed", failed);
        }
        Map<String, String> bindings = problems.all();
        if (!bindings.isEmpty()) {
            builder.down().withDetail("bindings", bindings);
        }
        return builder.build();
    }
}
