package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.ReceivedMessage;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.call.JetStreamInboundMessage;
import dev.natsbroker.spring.listener.jetstream.consumer.DeadLetterSubject;
import dev.natsbroker.spring.listener.jetstream.consumer.WaitingMessages;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.core.MessageSource;
import org.springframework.messaging.Message;

/** Fetches a JetStream message only when the application polls. Thread-safe. */
final class PolledSource implements MessageSource<byte[]>, Lifecycle {
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SERVERS_ACK_WAIT = Duration.ofSeconds(30);

    /** So many messages of another release are passed in one poll. */
    private static final int SKIPPED_MAX = 2_000;

    private final GroupConsumer consumer;
    private final GroupConsumers consumers;
    private final JetStreamOperations jetStream;
    private final PolledMessages inWork;
    private final InboundMessages messages;
    private final ListenerSettings settings;
    /** By stream or partition. Empty unless the binding names its consumer: any other name has the destination, which no release can change. */
    private final Map<String, WaitingMessages> waiting = new ConcurrentHashMap<>();

    /** Set if messages may wait, also those of a partition that is added later. */
    private volatile @Nullable StreamListenerContainer named;

    private volatile boolean running;
    private volatile boolean keepsFailed;

    PolledSource(
            GroupConsumer consumer,
            GroupConsumers consumers,
            JetStreamOperations jetStream,
            ScheduledExecutorService scheduler,
            InboundMessages messages,
            ListenerSettings settings) {
        this.consumer = consumer;
        this.consumers = consumers;
        this.jetStream = jetStream;
        this.inWork = new PolledMessages(scheduler);
        this.messages = messages;
        this.settings = settings;
    }

    @Override
    public void start() {
        provision();
        running = true;
    }

    private void provision() {
        StreamListenerContainer provisioned = consumers.provision(consumer);
        if (consumer.properties().getDurableName() != null) {
            waiting.values().forEach(WaitingMessages::close);
            waiting.clear();
            named = provisioned;
            consumers.streamsOf(consumer).forEach(each -> waiting.put(each, provisioned.openWaitingMessages(each)));
        }
        String stream = consumers.streamsOf(consumer).get(0);
        ConsumerInfo info = jetStream.execute(
                connection -> connection.jetStreamManagement().getConsumerInfo(stream, consumer.name()));
        Duration ackWait = info.getConsumerConfiguration().getAckWait();
        boolean deletesTerminated = jetStream.execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo(stream)
                        .getConfiguration()
                        .getRetentionPolicy()
                != RetentionPolicy.Limits);
        keepsFailed = deletesTerminated || (!settings.skipsFailed() && DeadLetterSubject.of(info) == null);
        inWork.begin(ackWait == null ? SERVERS_ACK_WAIT : ackWait);
    }

    @Override
    public void stop() {
        running = false;
        inWork.end();
        waiting.values().forEach(WaitingMessages::close);
        consumers.remove(consumer);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public @Nullable Message<byte[]> receive() {
        if (!running) {
            return null;
        }
        inWork.forgetThoseOfCurrentThread();
        waiting.values().forEach(WaitingMessages::followIfDue);
        List<ReceivedMessage<byte[]>> fetched = fetch();
        for (int left = SKIPPED_MAX;
                !fetched.isEmpty() && isLeftToOtherRelease(fetched.get(0).getMessage());
                left--) {
            fetched = left == 0 ? List.of() : fetch();
        }
        return fetched.isEmpty() ? null : message(fetched.get(0).getMessage());
    }

    private boolean isLeftToOtherRelease(io.nats.client.Message fetched) {
        StreamListenerContainer container = named;
        return container != null
                && waiting.computeIfAbsent(fetched.metaData().getStream(), container::openWaitingMessages)
                        .takeIfUnasked(fetched);
    }

    private List<ReceivedMessage<byte[]>> fetch() {
        try {
            return jetStream.fetch(consumer.stream(), consumer.name(), 1, Duration.ZERO, byte[].class);
        } catch (JetStreamException e) {
            if (e.getErrorCode() != JetStreamFailures.CONSUMER_NOT_FOUND
                    && e.getErrorCode() != JetStreamFailures.STREAM_NOT_FOUND) {
                throw e;
            }
            // the consumer was deleted, or inactive for too long
            provision();
            return List.of();
        }
    }

    private Message<byte[]> message(io.nats.client.Message fetched) {
        Ack ack = Delivery.ofFetched(fetched, CONFIRM_TIMEOUT);
        AckCallback callback = new AckCallback(ack, true);
        callback.setKeepsFailed(keepsFailed);
        callback.setDiscardsRejected(consumer.limitsDeliveries() && settings.deadLetterSubject() != null);
        inWork.add(callback);
        return messages.of(
                new JetStreamInboundMessage(fetched, null, ack),
                Map.of(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, callback));
    }
}
