package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.converter.UnreadableFormatException;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.function.context.config.MessageConverterHelper;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConversionException;

/**
 * Finds the messages of a batch that cannot be converted to the function's type. Spring Cloud Function silently drops them, unless a bean like
 * this one objects. Thread-safe.
 */
public final class UnreadableElements implements MessageConverterHelper {

    private static final String HEADER = "nats_unreadable";

    /** The conversion of one batch. It stops at the first element that fails, before the function is called. */
    private static final class Conversion {
        private volatile int failedAt = -1;
    }

    @Override
    public void postProcessBatchMessageOnFailure(Message<?> message, int index) {
        if (message.getHeaders().get(HEADER) instanceof Conversion conversion) {
            conversion.failedAt = index;
        }
    }

    @Override
    public boolean shouldFailIfCantConvert(Message<?> message) {
        return message.getHeaders().get(HEADER) instanceof Conversion conversion && conversion.failedAt >= 0;
    }

    /**
     * Sends a batch, and rethrows what the function threw.
     *
     * @throws BatchFailureException if a message is unreadable; the container then passes the others again
     */
    static void send(List<io.nats.client.Message> batch, Ack ack, InboundMessages messages, ChannelSender channel)
            throws Exception {
        Conversion conversion = new Conversion();
        try {
            channel.send(messages.ofBatch(batch, ack, Map.of(HEADER, conversion)));
        } catch (Exception e) {
            int index = e instanceof UnreadableFormatException format ? batch.indexOf(format.getUnreadable()) : -1;
            if (index >= 0) {
                throw BatchFailureException.beforeHandling(Map.of(index, e));
            }
            if (conversion.failedAt >= 0) {
                throw BatchFailureException.beforeHandling(Map.of(
                        conversion.failedAt,
                        new MessageConversionException(
                                "The payload cannot be converted to the type of the function's elements")));
            }
            throw e;
        }
    }
}
