package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.binding.CurrentInput;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import io.nats.client.Message;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.cloud.stream.binder.ConsumerProperties;

/**
 * Receives JetStream messages for a binding.
 *
 * @param consumer the consumer to read from
 * @param binding the common consumer properties
 * @param messages creates the channel's messages
 * @param channel receives the messages
 * @param errorHandler handles failures
 * @param consumers creates and deletes consumers
 * @param customizer further setup by the application
 */
record StreamListener(
        GroupConsumer consumer,
        ConsumerProperties binding,
        InboundMessages messages,
        ChannelSender channel,
        JetStreamErrorHandler errorHandler,
        GroupConsumers consumers,
        Consumer<NatsListenerContainer> customizer)
        implements InboundAdapter.Listener {
    @Override
    public NatsListenerEndpoint endpoint(String listenerId) {
        JetStreamListenerEndpoint endpoint = consumer.endpoint(listenerId);
        endpoint.setSettings(this::applyTo);
        if (binding.isBatchMode()) {
            endpoint.setBatchHandler(this::sendBatch);
        } else {
            endpoint.setHandler(this::send);
        }
        return endpoint;
    }

    private void send(Message received, Ack ack) throws Exception {
        CurrentInput.begin(ack);
        try {
            channel.send(messages.of(received, ack));
        } finally {
            CurrentInput.end();
        }
    }

    private void sendBatch(List<Message> received, Ack ack) throws Exception {
        CurrentInput.begin(ack);
        try {
            UnreadableElements.send(received, ack, messages, channel);
        } finally {
            CurrentInput.end();
        }
    }

    private void applyTo(ListenerSettings.Builder settings) {
        NatsConsumerProperties properties = consumer.properties();
        settings.concurrency(binding.getConcurrency()).errorHandler(errorHandler);
        PropertyMapper map = PropertyMapper.get();
        map.from(properties::getAckMode).to(settings::ackMode);
        map.from(properties::getPrefetch).to(settings::prefetch);
        map.from(properties::getBatchSize).to(settings::batchSize);
        map.from(properties::getBatchWait).to(settings::batchWait);
        map.from(() -> GroupConsumer.deadLetterTemplate(properties)).to(settings::deadLetterSubject);
    }

    @Override
    public void customize(NatsListenerContainer container) {
        consumers.keep(consumer, container);
        customizer.accept(container);
    }

    @Override
    public void ended(NatsListenerContainer container) {
        consumers.remove(consumer);
    }
}
