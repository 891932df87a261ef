package dev.natsbroker.spring.observation;

import io.micrometer.observation.ObservationRegistry;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages that get an observation, which costs more than sending or receiving a small message. A tracer's sampler cannot save that,
 * because it decides inside the observation. A message that continues a trace is always selected.
 *
 * @param probability the share of the other messages that is selected, from 0 to 1
 * @since 0.4.0
 */
public record ObservationSampling(double probability) {
    /** Selects every message. */
    public static final ObservationSampling ALL = new ObservationSampling(1);

    private static final String TRACE_PARENT = "traceparent";

    /** Headers of B3 and W3C Baggage, whose context has to travel on. */
    private static final List<String> OTHER_CONTEXT = List.of("b3", "X-B3-TraceId", "baggage");

    /** Checks the range. */
    public ObservationSampling {
        if (!(probability >= 0 && probability <= 1)) {
            throw new IllegalArgumentException(
                    "The probability of an observation is " + probability + ", but must be from 0 to 1");
        }
    }

    /** Whether to observe a message that the calling thread sends now. */
    public boolean selectsSend(ObservationRegistry registry) {
        return draw() || registry.getCurrentObservation() != null;
    }

    /** Whether to observe the processing of a message. */
    public boolean selects(Message message) {
        Headers headers = message.getHeaders();
        return draw() || (headers != null && continuesTrace(headers));
    }

    private boolean draw() {
        return probability == 1 || ThreadLocalRandom.current().nextDouble() < probability;
    }

    private static boolean continuesTrace(Headers headers) {
        return isSampled(TraceHeaders.get(headers, TRACE_PARENT))
                || OTHER_CONTEXT.stream().anyMatch(headers::containsKeyIgnoreCase);
    }

    /** The flag is the lowest bit of the last field. */
    private static boolean isSampled(@Nullable String traceParent) {
        return traceParent != null
                && !traceParent.isEmpty()
                && Character.digit(traceParent.charAt(traceParent.length() - 1), 16) % 2 == 1;
    }
}
