package dev.natsbroker.autoconfigure.tracing;

import dev.natsbroker.spring.observation.ProcessContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;

/**
 * Links the span of a batch to the traces of its messages.
 *
 * @since 0.11.0
 */
@AutoConfiguration(
        afterName = "org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration")
@ConditionalOnClass({Tracer.class, ProcessContext.class})
@ConditionalOnSingleCandidate(Tracer.class)
@ConditionalOnBean(Propagator.class)
public final class NatsTracingAutoConfiguration {

    /** Of the tracing handlers, Spring Boot calls only the first that supports an observation. Its own for receivers has the order 1000. */
    @Bean
    @Order(999)
    BatchTracingHandler natsBatchTracingHandler(Tracer tracer, Propagator propagator) {
        return new BatchTracingHandler(tracer, propagator);
    }
}
