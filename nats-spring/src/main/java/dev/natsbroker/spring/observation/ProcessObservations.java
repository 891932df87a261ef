package dev.natsbroker.spring.observation;

import dev.natsbroker.spring.OneLineLogger;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.Message;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts the observations of received messages, which continue their senders' traces. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ProcessObservations {
    public static final ProcessObservations NONE =
            new ProcessObservations(ObservationRegistry.NOOP, null, ObservationSampling.ALL);

    private static final ProcessObservationConvention DEFAULTS = new DefaultProcessObservationConvention();
    private static final Logger log = OneLineLogger.of(ProcessObservations.class);
    private static final int TEMPORARY_MAX = 100;

    private final ObservationRegistry registry;
    private final @Nullable ProcessObservationConvention convention;
    private final ObservationSampling sampling;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final TagValues listeners = new TagValues("listeners");
    private final TagValues temporary = new TagValues("consumers that may be temporary", TEMPORARY_MAX);
    private final TagValues sources = new TagValues("subjects, streams and buckets of listeners");

    /** {@code convention} is null for the default. */
    public ProcessObservations(
            ObservationRegistry registry,
            @Nullable ProcessObservationConvention convention,
            ObservationSampling sampling) {
        this.registry = registry;
        this.convention = convention;
        this.sampling = sampling;
    }

    /** Returns null if the message is not observed. */
    public @Nullable Observation start(String connection, String listener, String source, Message message) {
        return selects(message)
                ? observe(connection, listeners.of(listener), sources.of(source), message, List.of())
                : null;
    }

    /** The same for a batch, which has a trace of its own. */
    public @Nullable Observation startBatch(String connection, String listener, String source, List<Message> batch) {
        Message first = batch.getFirst();
        return selects(first) ? observe(connection, listeners.of(listener), sources.of(source), first, batch) : null;
    }

    /** The same for a consumer that may be temporary. Those have a lower limit of their own, so that they displace no lasting name. */
    public @Nullable Observation startTemporary(String connection, String consumer, String stream, Message message) {
        return selects(message)
                ? observe(connection, temporary.of(consumer), sources.of(stream), message, List.of())
                : null;
    }

    private boolean selects(Message message) {
        return !registry.isNoop() && sampling.selects(message);
    }

    private @Nullable Observation observe(
            String connection, String listener, String source, Message message, List<Message> batch) {
        Supplier<ProcessContext> context = () -> new ProcessContext(connection, listener, source, message, batch);
        Observation timed = convention == null && registry instanceof DirectTiming timing
                ? timing.timed(
                        new DirectTiming.Series(NatsObservation.PROCESS, connection, listener, source),
                        DEFAULTS,
                        context)
                : null;
        try {
            return (timed != null
                            ? timed
                            : NatsObservation.PROCESS.observation(convention, DEFAULTS, context, registry))
                    .start();
        } catch (RuntimeException e) { // the sender has written the headers that the tracer reads
            if (!hasWarned.getAndSet(true)) {
                log.warn(
                        "A message of listener '{}' is handled without an observation, which could not start. This is logged once",
                        listener,
                        e);
            }
            return null;
        }
    }
}
