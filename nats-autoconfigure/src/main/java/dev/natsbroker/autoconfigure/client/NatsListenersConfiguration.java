package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.FreshVirtualThreads;
import dev.natsbroker.spring.annotation.EnableNats;
import dev.natsbroker.spring.annotation.ListenerTypes;
import dev.natsbroker.spring.config.JetStreamListenerDefaults;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.MicrometerListenerObservation;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.StreamDefinitions;
import dev.natsbroker.spring.observation.ProcessObservationConvention;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.topology.Topology;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.validation.Validator;

/** Configuration for annotated listeners. */
@Configuration(proxyBeanMethods = false)
@EnableNats
class NatsListenersConfiguration {

    /** With {@code spring.main.lazy-initialization}, a bean that only has listener methods would never be created. */
    @Bean
    static LazyInitializationExcludeFilter natsListenerLazyInitializationExcludeFilter() {
        return (name, definition, type) -> ListenerTypes.hasListeners(type);
    }

    @Bean
    @RegisterReflectionForBinding(ListenerOverrides.class)
    ListenerPropertiesById natsListenerPropertiesById(Environment environment) {
        return new ListenerPropertiesById(environment);
    }

    @Bean
    static RespondersLifecycle natsRespondersLifecycle(ApplicationContext context) {
        return new RespondersLifecycle(context);
    }

    @Bean(NatsListenerContainerFactory.BEAN_NAME)
    @ConditionalOnMissingBean(name = NatsListenerContainerFactory.BEAN_NAME)
    NatsListenerContainerFactory natsListenerContainerFactory(
            NatsConnections connections,
            PayloadConverters converters,
            NatsProperties properties,
            Topology topology,
            Environment environment,
            ObjectProvider<Validator> validator,
            ObjectProvider<NatsListenerErrorHandler> errorHandler,
            ObjectProvider<JetStreamErrorHandler> jetStreamErrorHandler,
            ObjectProvider<ObservationRegistry> registry,
            ObjectProvider<ProcessObservationConvention> convention,
            ObjectProvider<SendObservationConvention> sendConvention) {
        NatsListenerContainerFactory factory = new NatsListenerContainerFactory(connections, converters);
        apply(properties.getListener(), factory);
        timeoutOfShutdownPhase(Binder.get(environment)).ifPresent(factory::setShutdownTimeout);
        factory.setValidator(validator.getIfUnique());
        factory.setErrorHandler(errorHandler.getIfUnique());
        factory.getJetStream().setErrorHandler(jetStreamErrorHandler.getIfUnique());
        ObservationRegistry observations = registry.getIfUnique();
        if (observations != null) {
            factory.setObservation(MicrometerListenerObservation.of(
                    observations,
                    convention.getIfUnique(),
                    sendConvention.getIfUnique(),
                    properties.getObservation().sampling()));
        }
        applyJetStream(properties, Binder.get(environment), topology, factory.getJetStream());
        if (Threading.VIRTUAL.isActive(environment)) {
            VirtualThreadTaskExecutor executor = new FreshVirtualThreads("nats-listener-");
            factory.setExecutor(executor);
            factory.getJetStream().setExecutor(executor);
        }
        return factory;
    }

    private static void apply(ListenerProperties properties, NatsListenerContainerFactory factory) {
        factory.setAutoStartup(properties.isAutoStartup());
        factory.setQueue(properties.getQueue());
        factory.setHangThreshold(properties.getHangThreshold());
        factory.setConcurrency(properties.getConcurrency());
        factory.setTimeout(properties.getTimeout());
        factory.setIncludeExceptionMessage(properties.isIncludeExceptionMessage());
        factory.setShutdownTimeout(properties.getShutdownTimeout());
        factory.setPendingLimits(
                properties.getPendingMessages(), properties.getPendingBytes().toBytes());
    }

    /** Leaves a little of Spring's time for giving back the messages of the methods that are interrupted. */
    static Optional<Duration> timeoutOfShutdownPhase(Binder binder) {
        if (binder.bind("nats.listener.shutdown-timeout", Duration.class).isBound()) {
            return Optional.empty();
        }
        return Optional.ofNullable(binder.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                        .orElse(null))
                .map(phase -> phase.minus(Collections.min(List.of(Duration.ofSeconds(2), phase.dividedBy(5)))));
    }

    private static void applyJetStream(
            NatsProperties properties, Binder binder, Topology topology, JetStreamListenerDefaults defaults) {
        JetStreamListenerProperties listener = properties.getJetstream().getListener();
        JetStreamListenerProperties.Retry retry = listener.getRetry();
        defaults.setStreamDefinitions(StreamDefinitions.of(topology));
        boolean isLimited = binder.bind("nats.jetstream.listener.retry.max-attempts", Integer.class)
                .isBound();
        defaults.setRetry(new RetrySettings(
                isLimited ? retry.getMaxAttempts() : RetrySettings.ATTEMPTS_NOT_SET,
                retry.getInitialDelay(),
                retry.getMultiplier(),
                retry.getMaxDelay(),
                RetrySettings.DEFAULT.terminal()));
        defaults.setSettings(settings -> apply(listener, settings));
        defaults.setConsumer(consumer -> {
            consumer.provision(listener.getProvision());
            PropertyMapper.get().from(listener::getAckWait).to(consumer::ackWait);
        });
    }

    private static void apply(JetStreamListenerProperties listener, ListenerSettings.Builder settings) {
        settings.ackMode(listener.getAckMode())
                .startupFailurePolicy(listener.getStartupFailurePolicy())
                .pauseOn(listener.getPauseOn())
                .deadLetterSubject(listener.getDeadLetterSubject());
        PropertyMapper.get().from(listener::getPrefetch).to(settings::prefetch);
    }
}
