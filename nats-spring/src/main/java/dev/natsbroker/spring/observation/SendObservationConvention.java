package dev.natsbroker.spring.observation;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Observation names and key values for sent messages. A bean of this type replaces {@link DefaultSendObservationConvention}.
 *
 * @since 0.1.0
 */
public interface SendObservationConvention extends ObservationConvention<SendContext> {
    @Override
    default boolean supportsContext(Observation.Context context) {
        return context instanceof SendContext;
    }
}
