package dev.natsbroker.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Observation names and key values for processed messages. A bean of this type replaces {@link DefaultProcessObservationConvention}.
 *
 * @since 0.1.0
 */
public interface ProcessObservationConvention extends ObservationConvention<ProcessContext> {
    @Override
    default boolean supportsContext(Observation.Context context) {
        return context instanceof ProcessContext;
    }
}
