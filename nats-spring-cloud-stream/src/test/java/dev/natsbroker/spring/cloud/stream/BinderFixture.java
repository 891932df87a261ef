package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.cloud.stream.config.NatsBinderAutoConfiguration;
import dev.natsbroker.spring.cloud.stream.config.NatsBinderConfiguration;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.core.JetStreamOperations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.integration.autoconfigure.IntegrationAutoConfiguration;
import org.springframework.cloud.stream.binder.Binding;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binding.MessageConverterConfigurer;
import org.springframework.cloud.stream.config.BindingProperties;
import org.springframework.cloud.stream.config.BindingServiceProperties;
import org.springframework.cloud.stream.converter.CompositeMessageConverterFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.MessageBuilder;

/** The binder in a context of its own, without the rest of Spring Cloud Stream. */
final class BinderFixture implements AutoCloseable {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final List<Binding<MessageChannel>> bindings = new ArrayList<>();

    BinderFixture(NatsBroker broker, String... properties) {
        this(broker, null, properties);
    }

    /** The same with the beans of {@code configuration}. */
    BinderFixture(NatsBroker broker, @Nullable Class<?> configuration, String... properties) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "nats.servers",
                broker.clientUri().toString(),
                "spring.cloud.stream.nats.binder.stream.storage",
                "memory"));
        for (String property :
                Stream.concat(Wait.PROPERTIES.stream(), Stream.of(properties)).toList()) {
            String[] nameAndValue = property.split("=", 2);
            all.put(nameAndValue[0], nameAndValue[1]);
        }
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", all));
        context.register(
                IntegrationAutoConfiguration.class,
                NatsAutoConfiguration.class,
                NatsBinderAutoConfiguration.class,
                NatsBinderConfiguration.class);
        if (configuration != null) {
            context.register(configuration);
        }
        context.refresh();
    }

    NatsBinder binder() {
        return context.getBean(NatsBinder.class);
    }

    AnnotationConfigApplicationContext context() {
        return context;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    JetStreamOperations jetStream() {
        return context.getBean(JetStreamOperations.class);
    }

    static ExtendedConsumerProperties<NatsConsumerProperties> consumer() {
        ExtendedConsumerProperties<NatsConsumerProperties> properties =
                new ExtendedConsumerProperties<>(new NatsConsumerProperties());
        properties.setBackOffInitialInterval(10);
        properties.setBackOffMaxInterval(10);
        // Longer than a test, so that it cannot make up for a message that a binding has failed to give back.
        properties.getExtension().setAckWait(Duration.ofHours(1));
        return properties;
    }

    static ExtendedProducerProperties<NatsProducerProperties> producer() {
        return new ExtendedProducerProperties<>(new NatsProducerProperties());
    }

    /** Binds a channel whose messages can be polled. */
    QueueChannel receive(String destination, @Nullable String group) {
        return receive(destination, group, consumer());
    }

    QueueChannel receive(
            String destination, @Nullable String group, ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        QueueChannel channel = new QueueChannel();
        bind(destination, group, channel, properties);
        return channel;
    }

    Binding<MessageChannel> bind(
            String destination,
            @Nullable String group,
            MessageChannel channel,
            ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        Binding<MessageChannel> binding = binder().bindConsumer(destination, group, channel, properties);
        bindings.add(binding);
        return binding;
    }

    /** Binds a channel as the framework does, which chooses partitions. */
    DirectChannel send(String destination, ExtendedProducerProperties<NatsProducerProperties> properties) {
        DirectChannel channel = new DirectChannel();
        channel.setBeanName("out-" + bindings.size());
        channel.setBeanFactory(context.getBeanFactory());
        BindingProperties binding = new BindingProperties();
        binding.setProducer(properties);
        BindingServiceProperties service = new BindingServiceProperties();
        service.getBindings().put("out", binding);
        service.setApplicationContext(context);
        service.setConversionService(new DefaultConversionService());
        MessageConverterConfigurer configurer = new MessageConverterConfigurer(
                service, new CompositeMessageConverterFactory(null, null).getMessageConverterForAllRegistered());
        configurer.setBeanFactory(context.getBeanFactory());
        configurer.configureOutputChannel(channel, "out");
        bindings.add(binder().bindProducer(destination, channel, properties));
        return channel;
    }

    DirectChannel send(String destination) {
        return send(destination, producer());
    }

    Binding<MessageChannel> lastBinding() {
        return bindings.get(bindings.size() - 1);
    }

    static Message<byte[]> message(String text) {
        return MessageBuilder.withPayload(text.getBytes(StandardCharsets.UTF_8)).build();
    }

    /** The text of the next message; fails if none comes. */
    static String next(QueueChannel channel) {
        return text(nextMessage(channel));
    }

    static Message<?> nextMessage(QueueChannel channel) {
        Message<?> message = channel.receive(LIMIT.toMillis());
        if (message == null) {
            throw new AssertionError("No message within " + LIMIT);
        }
        return message;
    }

    static String text(Message<?> message) {
        return new String((byte[]) message.getPayload(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        bindings.forEach(Binding::unbind);
        context.close();
    }
}
