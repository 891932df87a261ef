package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.binding.BindingProblems;
import dev.natsbroker.spring.cloud.stream.binding.BoundFunctions;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.InputDestination;
import dev.natsbroker.spring.cloud.stream.provisioning.NatsProvisioner;
import dev.natsbroker.spring.cloud.stream.provisioning.OutputDestination;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.cloud.stream.binder.BinderException;
import org.springframework.cloud.stream.binder.ConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ProducerProperties;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.endpoint.MessageProducerSupport;

/** Creates the consumer endpoints of input bindings. Thread-safe. */
public final class InputBindings {
    private final NatsListenerContainerFactory factory;
    private final NatsListenerEndpointRegistry registry;
    private final JetStreamOperations jetStream;
    private final GroupConsumers consumers;
    private final BoundFunctions functions;
    private final BindingProblems problems;

    /** Creates an instance whose listeners are created by {@code factory} and registered with {@code registry}. */
    public InputBindings(
            NatsListenerContainerFactory factory,
            NatsListenerEndpointRegistry registry,
            JetStreamOperations jetStream,
            NatsProvisioner provisioner,
            BoundFunctions functions,
            BindingProblems problems) {
        this.functions = functions;
        this.problems = problems;
        this.factory = factory;
        this.registry = registry;
        this.jetStream = jetStream;
        this.consumers = new GroupConsumers(factory, jetStream, provisioner);
    }

    /**
     * The failure handling of a binding.
     *
     * @param errors receives the failure of the last attempt
     * @param inPlace retries on the same thread, for messages that are not redelivered
     * @param isOwn whether {@code inPlace} is the application's, and so replaces redelivery
     */
    public record Failures(BindingErrors errors, Supplier<RetryTemplate> inPlace, boolean isOwn) {}

    /** Creates an adapter that receives messages for a binding and sends them to its channel. */
    public MessageProducerSupport adapter(
            InputDestination destination,
            @Nullable String group,
            ExtendedConsumerProperties<NatsConsumerProperties> properties,
            Failures failures,
            Consumer<NatsListenerContainer> customizer) {
        requireAckMode(properties);
        InboundAdapter adapter = newAdapter(destination, properties);
        if (properties.getExtension().isCore()) {
            addCoreListeners(adapter, destination, group, properties, atOnce(adapter.channel(false), failures));
            return adapter;
        }
        AckMode ackMode = settings(properties.getExtension()).ackMode();
        InboundMessages messages = new InboundMessages(properties.getHeaderMode(), ackMode == AckMode.MANUAL);
        ChannelSender channel = adapter.channel(deadLetterSubject(properties.getExtension()) != null);
        if (ackMode == AckMode.NONE) {
            channel = atOnce(channel, failures);
        } else if (failures.isOwn()) {
            channel = channel.retrying(failures.inPlace().get());
        }
        JetStreamErrorHandler errorHandler = redelivery(properties, failures);
        for (GroupConsumer consumer : consumers.of(destination.sources(), group, properties.getExtension())) {
            adapter.add(
                    new StreamListener(consumer, properties, messages, channel, errorHandler, consumers, customizer));
        }
        return adapter;
    }

    /** The binder cannot tell when a flux has finished with a message, so its own acknowledgement may come too early. */
    private void requireAckMode(ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        @Nullable String binding = properties.getBindingName();
        NatsConsumerProperties own = properties.getExtension();
        boolean isChosen =
                own.getAckMode() != null || settings(own).ackMode() != AckMode.AUTO || functions.hasDefaultAckMode();
        if (binding != null && !own.isCore() && !isChosen && functions.takesFlux(binding)) {
            String refusal = "Binding '" + binding
                    + "' has a reactive function, and the binder cannot tell when that has finished with a message."
                    + " Set spring.cloud.stream.nats.bindings." + binding
                    + ".consumer.ack-mode to manual, and acknowledge through the header"
                    + " acknowledgmentCallback; or to auto, which acknowledges on receipt, so that a shutdown or a crash can lose messages";
            problems.set(binding, refusal);
            throw new BinderException(refusal, null);
        }
    }

    private InboundAdapter newAdapter(InputDestination destination, ConsumerProperties properties) {
        @Nullable String binding = properties.getBindingName();
        if (binding != null) {
            checkInput(binding);
        }
        return new InboundAdapter(
                registry,
                factory,
                binding == null ? destination.name() : binding,
                functions.outputsOf(binding),
                problems);
    }

    /** Spring Cloud Stream only logs a binding that fails, and tries it again. */
    private void checkInput(String binding) {
        try {
            functions.checkInput(binding);
            problems.set(binding, null);
        } catch (PayloadConversionException refused) {
            problems.set(binding, refused.getMessage());
            throw refused;
        }
    }

    private static void addCoreListeners(
            InboundAdapter adapter,
            InputDestination destination,
            @Nullable String group,
            ConsumerProperties properties,
            ChannelSender channel) {
        InboundMessages messages = new InboundMessages(properties.getHeaderMode(), false);
        for (InputDestination.Source source : destination.sources()) {
            adapter.add(new CoreListener(source.subject(), group, properties.getConcurrency(), messages, channel));
        }
    }

    /** Handles failures in place, for messages that are not redelivered. */
    private static ChannelSender atOnce(ChannelSender channel, Failures failures) {
        return channel.retrying(failures.inPlace().get()).reportingTo(failures.errors());
    }

    /** The application's listener defaults, combined with the binding's own settings. */
    private ListenerSettings settings(NatsConsumerProperties properties) {
        ListenerSettings.Builder settings = ListenerSettings.builder("");
        factory.getJetStream().getSettings().accept(settings);
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getAckMode).to(settings::ackMode);
        map.from(() -> GroupConsumer.deadLetterTemplate(properties)).to(settings::deadLetterSubject);
        return settings.build();
    }

    /** The dead letter subject of a binding, with placeholders; null if none. */
    public @Nullable String deadLetterSubject(NatsConsumerProperties properties) {
        return properties.isCore() ? null : settings(properties).deadLetterSubject();
    }

    /** What publishes the dead letters of a polled binding; null if it has none. */
    public @Nullable PolledDeadLetters polledDeadLetters(NatsConsumerProperties properties) {
        String subject = deadLetterSubject(properties);
        return subject == null
                ? null
                : new PolledDeadLetters(
                        subject, factory.getConnections().get("").getJetStreamOptions());
    }

    private JetStreamErrorHandler redelivery(
            ExtendedConsumerProperties<NatsConsumerProperties> properties, Failures failures) {
        RetrySettings wanted = RedeliveryDecision.retries(properties);
        RetrySettings retries = failures.isOwn()
                ? new RetrySettings(1, wanted.initialDelay(), wanted.multiplier(), wanted.maxDelay(), wanted.terminal())
                : wanted;
        return new RedeliveryDecision(
                retries,
                failures.isOwn() || functions.hasMaxAttempts(properties),
                RetryableFailures.of(properties),
                properties.getExtension().getMaxDeliver(),
                new InboundMessages(properties.getHeaderMode(), false),
                failures.errors());
    }

    /** Creates the message source of a polled binding. */
    public MessageSource<?> polled(
            InputDestination destination,
            @Nullable String group,
            ExtendedConsumerProperties<NatsConsumerProperties> properties,
            BeanFactory beanFactory) {
        if (properties.getExtension().isCore()) {
            InboundAdapter adapter = newAdapter(destination, properties);
            addCoreListeners(adapter, destination, group, properties, adapter.channel(false));
            adapter.setBeanFactory(beanFactory);
            return new PolledCoreSource(adapter);
        }
        return new PolledSource(
                consumers
                        .of(destination.sources(), group, properties.getExtension())
                        .get(0),
                consumers,
                jetStream,
                factory.getJetStream().getScheduler(),
                new InboundMessages(properties.getHeaderMode(), false),
                settings(properties.getExtension()));
    }

    /** Creates the consumers of a binding's required groups, so that they miss no messages published before they start. Blocks on the server. */
    public void requireGroups(OutputDestination destination, ProducerProperties properties) {
        for (String group : properties.getRequiredGroups()) {
            int partitions = properties.isPartitioned() ? properties.getPartitionCount() : 1;
            for (int i = 0; i < partitions; i++) {
                String subject =
                        properties.isPartitioned() ? destination.getNameForPartition(i) : destination.subject();
                consumers.provision(GroupConsumer.of(
                        new InputDestination.Source(subject, destination.stream(), null),
                        group,
                        new NatsConsumerProperties()));
            }
        }
    }
}
