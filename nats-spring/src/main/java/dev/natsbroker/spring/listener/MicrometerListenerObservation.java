package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.ObservationSampling;
import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.ProcessObservationConvention;
import dev.natsbroker.spring.observation.ProcessObservations;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.observation.SendObservations;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Observes the processing of messages with Micrometer; continues the sender's trace. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class MicrometerListenerObservation implements ListenerObservation {
    private final ObservationRegistry registry;
    private final ProcessObservations observations;
    private final @Nullable SendObservationConvention sendConvention;
    private final Map<String, SendObservations> sendsByConnection = new ConcurrentHashMap<>();

    private MicrometerListenerObservation(
            ObservationRegistry registry,
            @Nullable ProcessObservationConvention convention,
            @Nullable SendObservationConvention sendConvention,
            ObservationSampling sampling) {
        this.registry = registry;
        this.observations = new ProcessObservations(registry, convention, sampling);
        this.sendConvention = sendConvention;
    }

    /** Creates an observation for {@code registry}, with the default convention if {@code convention} is null; a no-op if the registry is a no-op. */
    public static ListenerObservation of(
            ObservationRegistry registry, @Nullable ProcessObservationConvention convention) {
        return of(registry, convention, null);
    }

    /** The same, with the convention for results that are sent to {@code @SendTo} subjects. */
    public static ListenerObservation of(
            ObservationRegistry registry,
            @Nullable ProcessObservationConvention convention,
            @Nullable SendObservationConvention sendConvention) {
        return of(registry, convention, sendConvention, ObservationSampling.ALL);
    }

    /** The same, for the messages that {@code sampling} selects. */
    public static ListenerObservation of(
            ObservationRegistry registry,
            @Nullable ProcessObservationConvention convention,
            @Nullable SendObservationConvention sendConvention,
            ObservationSampling sampling) {
        return registry.isNoop()
                ? ListenerObservation.NONE
                : new MicrometerListenerObservation(registry, convention, sendConvention, sampling);
    }

    @Override
    public Processing start(NatsListenerContainer container, String source, Message message) {
        Observation started = observations.start(container.getConnectionName(), container.getId(), source, message);
        return started == null ? Processing.NONE : new ObservedProcessing(started);
    }

    @Override
    public Processing startBatch(NatsListenerContainer container, String source, List<Message> messages) {
        Observation started =
                observations.startBatch(container.getConnectionName(), container.getId(), source, messages);
        return started == null ? Processing.NONE : new ObservedProcessing(started);
    }

    @Override
    public void send(String subject, String template, Headers headers, Runnable send) {
        Observation current = registry.getCurrentObservation();
        if (current != null && current.getContext() instanceof ProcessContext processing) {
            sendsByConnection
                    .computeIfAbsent(
                            processing.getConnection(), name -> new SendObservations(registry, sendConvention, name))
                    .of(NatsObservation.PUBLISH, subject, template, headers)
                    .observe(send);
        } else { // the message is not sampled, or the application has switched off the observation of this listener
            send.run();
        }
    }

    private record ObservedProcessing(Observation observation) implements Processing {
        @Override
        public Scope enter() {
            Observation.Scope scope = observation.openScope();
            return scope::close;
        }

        @Override
        public void stop(@Nullable Throwable failure) {
            if (failure != null) {
                observation.error(failure);
            }
            observation.stop();
        }
    }
}
