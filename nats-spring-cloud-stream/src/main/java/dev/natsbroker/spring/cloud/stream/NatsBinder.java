package dev.natsbroker.spring.cloud.stream;

import dev.natsbroker.spring.cloud.stream.inbound.BindingErrors;
import dev.natsbroker.spring.cloud.stream.inbound.InputBindings;
import dev.natsbroker.spring.cloud.stream.inbound.InputBindings.Failures;
import dev.natsbroker.spring.cloud.stream.inbound.PolledFailures;
import dev.natsbroker.spring.cloud.stream.outbound.OutputBindings;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsExtendedBindingProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.cloud.stream.provisioning.InputDestination;
import dev.natsbroker.spring.cloud.stream.provisioning.NatsProvisioner;
import dev.natsbroker.spring.cloud.stream.provisioning.OutputDestination;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.annotation.StreamRetryTemplate;
import org.springframework.cloud.stream.binder.AbstractMessageChannelBinder;
import org.springframework.cloud.stream.binder.BinderException;
import org.springframework.cloud.stream.binder.BinderSpecificPropertiesProvider;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binder.ExtendedPropertiesBinder;
import org.springframework.cloud.stream.binder.HeaderMode;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;
import org.springframework.cloud.stream.provisioning.ProducerDestination;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.integration.core.MessageProducer;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.handler.AbstractMessageHandler;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.support.InterceptableChannel;
import org.springframework.util.StringUtils;

/**
 * Binds channels to NATS subjects, either with JetStream, where each consumer group receives every message at least once, or with core NATS.
 * Uses the application's connections, listeners and templates.
 */
public final class NatsBinder
        extends AbstractMessageChannelBinder<
                ExtendedConsumerProperties<NatsConsumerProperties>,
                ExtendedProducerProperties<NatsProducerProperties>,
                NatsProvisioner>
        implements ExtendedPropertiesBinder<MessageChannel, NatsConsumerProperties, NatsProducerProperties> {
    private final InputBindings inputs;
    private final OutputBindings outputs;
    private final NatsExtendedBindingProperties properties;

    /** Creates a binder whose endpoints come from {@code inputs} and {@code outputs}. */
    public NatsBinder(
            NatsProvisioner provisioner,
            InputBindings inputs,
            OutputBindings outputs,
            NatsExtendedBindingProperties properties) {
        super(null, provisioner);
        this.inputs = inputs;
        this.outputs = outputs;
        this.properties = properties;
    }

    @Override
    public String getBinderIdentity() {
        return "nats-" + super.getBinderIdentity();
    }

    @Override
    protected MessageHandler createProducerMessageHandler(
            ProducerDestination destination,
            ExtendedProducerProperties<NatsProducerProperties> binding,
            @Nullable MessageChannel errorChannel) {
        requireNativeHeaders(binding.getHeaderMode(), destination.getName());
        OutputDestination output = (OutputDestination) destination;
        inputs.requireGroups(output, binding);
        AbstractMessageHandler handler = outputs.handler(output, binding, errorChannel, getErrorMessageStrategy());
        handler.setBeanFactory(getBeanFactory());
        return handler;
    }

    @Override
    protected MessageProducer createConsumerEndpoint(
            ConsumerDestination destination,
            @Nullable String group,
            ExtendedConsumerProperties<NatsConsumerProperties> binding) {
        requireNativeHeaders(binding.getHeaderMode(), destination.getName());
        MessageChannel errors =
                registerErrorInfrastructure(destination, group, binding).getErrorChannel();
        Failures failures = new Failures(
                new BindingErrors(errors, getErrorMessageStrategy()), () -> retries(binding), hasOwnRetries(binding));
        var adapter = inputs.adapter(
                (InputDestination) destination,
                group,
                binding,
                failures,
                container -> getContainerCustomizer().configure(container, destination.getName(), group));
        adapter.setBeanFactory(getBeanFactory());
        return adapter;
    }

    private RetryTemplate retries(ExtendedConsumerProperties<NatsConsumerProperties> binding) {
        @Nullable RetryTemplate retries = buildRetryTemplate(binding);
        if (retries == null) {
            throw new BinderException(
                    "There is no @StreamRetryTemplate '" + binding.getRetryTemplateName() + "', which binding '"
                            + binding.getBindingName() + "' names by retry-template-name",
                    null);
        }
        return retries;
    }

    /** Whether the application supplies its own retries. The binder itself retries by redelivery. */
    private boolean hasOwnRetries(ExtendedConsumerProperties<NatsConsumerProperties> binding) {
        return StringUtils.hasText(binding.getRetryTemplateName())
                || getApplicationContext().getBeanNamesForAnnotation(StreamRetryTemplate.class).length > 0;
    }

    private static void requireNativeHeaders(@Nullable HeaderMode mode, String destination) {
        if (mode == HeaderMode.embeddedHeaders) {
            throw new BinderException(
                    "Destination '" + destination
                            + "' has header-mode embeddedHeaders, but NATS has headers of its own;"
                            + " use headers (the default) or none",
                    null);
        }
    }

    @Override
    protected PolledConsumerResources createPolledConsumerResources(
            String name,
            @Nullable String group,
            ConsumerDestination destination,
            ExtendedConsumerProperties<NatsConsumerProperties> binding) {
        requireNativeHeaders(binding.getHeaderMode(), name);
        MessageSource<?> source = inputs.polled((InputDestination) destination, group, binding, getBeanFactory());
        ErrorInfrastructure errors = registerErrorInfrastructure(destination, group, binding, true);
        if (errors.getErrorChannel() instanceof InterceptableChannel channel
                && !channel.getInterceptors().contains(PolledFailures.INSTANCE)) {
            channel.addInterceptor(PolledFailures.INSTANCE);
        }
        return new PolledConsumerResources(source, errors);
    }

    @Override
    protected @Nullable MessageHandler getPolledConsumerErrorMessageHandler(
            ConsumerDestination destination,
            @Nullable String group,
            ExtendedConsumerProperties<NatsConsumerProperties> binding) {
        return inputs.polledDeadLetters(binding.getExtension());
    }

    @Override
    protected Map<String, Object> doGetAdditionalConfigurationProperties(String name) {
        return Map.of();
    }

    @Override
    public NatsConsumerProperties getExtendedConsumerProperties(String channelName) {
        return properties.getExtendedConsumerProperties(channelName);
    }

    @Override
    public NatsProducerProperties getExtendedProducerProperties(String channelName) {
        return properties.getExtendedProducerProperties(channelName);
    }

    @Override
    public String getDefaultsPrefix() {
        return properties.getDefaultsPrefix();
    }

    @Override
    public Class<? extends BinderSpecificPropertiesProvider> getExtendedPropertiesEntryClass() {
        return properties.getExtendedPropertiesEntryClass();
    }
}
