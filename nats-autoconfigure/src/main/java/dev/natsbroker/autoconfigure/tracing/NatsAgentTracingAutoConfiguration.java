package dev.natsbroker.autoconfigure.tracing;

import dev.natsbroker.spring.outbox.TraceScope;
import io.micrometer.tracing.handler.TracingObservationHandler;
import io.opentelemetry.api.GlobalOpenTelemetry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Leaves the spans of messages to OpenTelemetry's Java agent, if that instruments the NATS client.
 *
 * @since 0.4.0
 */
@AutoConfiguration
@ConditionalOnClass({TracingObservationHandler.class, GlobalOpenTelemetry.class, TraceScope.class})
@Conditional(NatsAgentTracingAutoConfiguration.OnAgent.class)
public final class NatsAgentTracingAutoConfiguration {

    /** Of the tracing handlers, Spring Boot calls only the first that supports an observation. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    AgentTracingHandler natsAgentTracingHandler() {
        return new AgentTracingHandler(GlobalOpenTelemetry.getPropagators().getTextMapPropagator());
    }

    static final class OnAgent implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return ClassUtils.isPresent("io.opentelemetry.javaagent.OpenTelemetryAgent", context.getClassLoader())
                    && instrumentsNats(context.getEnvironment());
        }

        /** The agent reads its switches from system properties and environment variables, as Spring does. */
        static boolean instrumentsNats(Environment environment) {
            boolean byDefault =
                    environment.getProperty("otel.instrumentation.common.default-enabled", Boolean.class, true);
            return environment.getProperty("otel.javaagent.enabled", Boolean.class, true)
                    && environment.getProperty("otel.instrumentation.nats.enabled", Boolean.class, byDefault);
        }
    }
}
