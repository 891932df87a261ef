package dev.natsbroker.spring.observation;

import dev.natsbroker.spring.observation.NatsObservation.HighCardinalityKey;
import dev.natsbroker.spring.observation.NatsObservation.LowCardinalityKey;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;

/**
 * Observation names and key values for sent messages, as documented in {@link NatsObservation}.
 *
 * @since 0.1.0
 */
public class DefaultSendObservationConvention implements SendObservationConvention {
    @Override
    public String getContextualName(SendContext context) {
        String operation = context.getObservationKind().getOperation();
        return context.getTemplate().equals(KeyValue.NONE_VALUE) ? operation : operation + " " + context.getTemplate();
    }

    @Override
    public KeyValues getLowCardinalityKeyValues(SendContext context) {
        return KeyValues.of(
                LowCardinalityKey.SYSTEM.withValue("nats"),
                LowCardinalityKey.OPERATION.withValue(
                        context.getObservationKind().getOperation()),
                LowCardinalityKey.DESTINATION_TEMPLATE.withValue(context.getTemplate()),
                LowCardinalityKey.CONNECTION.withValue(context.getConnection()),
                LowCardinalityKey.LISTENER.withValue("none"));
    }

    @Override
    public KeyValues getHighCardinalityKeyValues(SendContext context) {
        return KeyValues.of(HighCardinalityKey.DESTINATION.withValue(context.getSubject()));
    }
}
