package dev.natsbroker.spring.cloud.stream.binding;

import dev.natsbroker.spring.support.converter.ReceiverCheck;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.function.context.FunctionCatalog;
import org.springframework.cloud.function.context.catalog.SimpleFunctionRegistry.FunctionInvocationWrapper;
import org.springframework.cloud.stream.binder.ConsumerProperties;
import org.springframework.cloud.stream.config.BindingServiceProperties;
import org.springframework.cloud.stream.function.BindableFunctionProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.messaging.MessageChannel;

/**
 * The functions of the application, as Spring Cloud Stream has connected them to bindings. Thread-safe.
 *
 * @param context the binder's context
 */
public record BoundFunctions(ApplicationContext context) {

    private static final String OUTER_CONTEXT = "outerContext";

    /** The channels to which the function of an input binding sends its results, by binding name. */
    public Map<String, MessageChannel> outputsOf(@Nullable String input) {
        Map<String, MessageChannel> channels = new TreeMap<>();
        functions()
                .filter(function -> input != null && function.getInputs().contains(input))
                .flatMap(function -> function.getOutputs().stream())
                .forEach(output -> channels.put(output, application().getBean(output, MessageChannel.class)));
        return channels;
    }

    /** Whether an output binding belongs to a function that returns a {@code Flux}, whose results are emitted only once. */
    public boolean isReactive(@Nullable String output) {
        return functions()
                .filter(function -> output != null && function.getOutputs().contains(output))
                .anyMatch(function ->
                        application().getBean(FunctionCatalog.class).lookup(function.getFunctionDefinition())
                                        instanceof FunctionInvocationWrapper found
                                && found.isOutputTypePublisher());
    }

    /** Whether the function of an input binding gets its messages through a {@code Flux}, as it also does if only its result is reactive. */
    public boolean takesFlux(String input) {
        return functions()
                .filter(function -> function.getInputs().contains(input))
                .anyMatch(function -> function.getInputs().size() > 1
                        || function.getOutputs().size() > 1
                        || (application().getBean(FunctionCatalog.class).lookup(function.getFunctionDefinition())
                                        instanceof FunctionInvocationWrapper found
                                && (found.isInputTypePublisher() || found.isOutputTypePublisher())));
    }

    /** Whether the application has set the ack mode of its listeners, which is the default of its bindings. */
    public boolean hasDefaultAckMode() {
        return isSet(context, "nats.jetstream.listener.ack-mode");
    }

    /** Fails if the function of an input binding takes an Avro record that cannot read a registered version. */
    public void checkInput(String input) {
        ReceiverCheck check = application().getBeanProvider(ReceiverCheck.class).getIfAvailable();
        if (check == null) {
            return;
        }
        functions().filter(function -> function.getInputs().contains(input)).forEach(function -> {
            if (application().getBean(FunctionCatalog.class).lookup(function.getFunctionDefinition())
                    instanceof FunctionInvocationWrapper found) {
                check.checkReceiver(Objects.requireNonNullElse(found.getInputType(), Object.class));
            }
        });
    }

    /** The common properties of all bindings; null if the binder runs without the rest of Spring Cloud Stream. */
    public @Nullable BindingServiceProperties properties() {
        return application().getBeanProvider(BindingServiceProperties.class).getIfAvailable();
    }

    /** Whether the application has set {@code max-attempts}, whose value does not tell that if it equals the default. */
    public boolean hasMaxAttempts(ConsumerProperties input) {
        return input.getMaxAttempts() != new ConsumerProperties().getMaxAttempts()
                || isSet(application(), "spring.cloud.stream.default.consumer.max-attempts")
                || isSet(
                        application(),
                        "spring.cloud.stream.bindings." + input.getBindingName() + ".consumer.max-attempts");
    }

    private static boolean isSet(ApplicationContext context, String property) {
        return Binder.get(context.getEnvironment())
                .bind(ConfigurationPropertyName.adapt(property, '.'), Bindable.of(String.class))
                .isBound();
    }

    private Stream<BindableFunctionProxyFactory> functions() {
        return BeanFactoryUtils.beansOfTypeIncludingAncestors(application(), BindableFunctionProxyFactory.class)
                .values()
                .stream();
    }

    /** The context of a binder with its own environment has no parent. */
    private ApplicationContext application() {
        return context.containsBean(OUTER_CONTEXT) ? context.getBean(OUTER_CONTEXT, ApplicationContext.class) : context;
    }
}
