package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.listener.MicrometerListenerObservation;
import dev.natsbroker.spring.observation.SendContext;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Mono;

/** Observations, and so traces, go on between reactive code and messages without Reactor's automatic propagation. */
class ReactiveTraceTest {

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final PayloadConverters converters = new PayloadConverters();
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final Queue<Object> parents = new ConcurrentLinkedQueue<>();

    static class Echo {
        @Subscribe("trace.echo")
        Mono<String> hasObservation() {
            return Mono.deferContextual(
                    context -> Mono.just(String.valueOf(context.hasKey(ObservationThreadLocalAccessor.KEY))));
        }
    }

    private ReactiveNatsTemplate observed(NatsConnectionFactory connections) {
        registry.observationConfig().observationHandler(new ObservationHandler<SendContext>() {
            @Override
            public void onStart(SendContext context) {
                parents.add(String.valueOf(context.getParentObservation()));
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SendContext;
            }
        });
        return new ReactiveNatsTemplate(
                new NatsTemplate(connections, converters, LIMIT, new SendObservations(registry, null, "default")),
                connections,
                converters);
    }

    @Test
    void shouldObserveWithinTheSubscribersObservation() {
        // given
        NatsConnectionFactory connections = nats.connectionFactory();
        ReactiveNatsTemplate template = observed(connections);
        ReactiveJetStreamTemplate jetStream = new ReactiveJetStreamTemplate(
                new JetStreamTemplate(connections, converters, LIMIT, new SendObservations(registry, null, "default")),
                connections,
                converters);
        Observation request = Observation.start("http.server.requests", registry);

        // when
        template.publish("trace.out", "x")
                .then(template.request("trace.nobody", "x", String.class).onErrorComplete())
                .then(jetStream.publish("trace.nowhere", "x").onErrorComplete())
                .contextWrite(context -> context.put(ObservationThreadLocalAccessor.KEY, request))
                .block(LIMIT);
        template.publish("trace.out", "x").block(LIMIT);

        // then
        String parent = request.toString();
        assertThat(parents).containsExactlyElementsOf(List.of(parent, parent, parent, "null"));
        request.stop();
    }

    @Test
    void shouldGiveTheObservationOfAMessageToTheMonoOfItsListener() {
        NatsConnectionFactory connections = nats.connectionFactory();
        registry.observationConfig().observationHandler(context -> true);
        try (ListenerContext application = ListenerContext.start(nats, Map.of(), context -> {
            context.register(Echo.class);
            context.registerBean(NatsListenerContainerFactory.BEAN_NAME, NatsListenerContainerFactory.class, () -> {
                NatsListenerContainerFactory factory =
                        new NatsListenerContainerFactory(new NatsConnections(List.of(connections)), converters);
                factory.setObservation(MicrometerListenerObservation.of(registry, null));
                return factory;
            });
        })) {
            assertThat(application.registry().getContainers()).hasSize(1);
            assertThat(new NatsTemplate(connections, converters, LIMIT, SendObservations.NONE)
                            .request("trace.echo", "x", String.class))
                    .isEqualTo("true");
        }
    }
}
