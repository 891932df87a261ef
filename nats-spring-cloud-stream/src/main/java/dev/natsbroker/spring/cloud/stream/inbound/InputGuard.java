package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.binding.CountingFluxChannel;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageChannel;

/**
 * Withholds messages from a function that cannot handle them, because its flux has terminated or one of its outputs is not bound yet.
 * Thread-safe.
 *
 * @param binding the name of the input binding
 * @param input its channel
 * @param outputs the channels of the function's results, by binding name
 */
record InputGuard(String binding, Supplier<MessageChannel> input, Map<String, MessageChannel> outputs) {

    /** Why the function cannot handle messages; null if it can. */
    @Nullable
    String obstacle() {
        if (CountingFluxChannel.lacksSubscriber(input.get())) {
            return "its function has no subscription, as after an exception in a flux: handle errors within the flux, and restart the application";
        }
        for (Map.Entry<String, MessageChannel> output : outputs.entrySet()) {
            if (CountingFluxChannel.lacksSubscriber(output.getValue())) {
                return "the output binding '" + output.getKey() + "' is not bound yet";
            }
        }
        return null;
    }

    /**
     * Sends through {@code channel} only while there is no obstacle. A flux does not report an exception to the sender; it cancels its
     * subscription.
     *
     * @param hasDeadLetters whether the message that terminates a flux can be dead-lettered; otherwise it waits for the next start
     */
    ChannelSender guarding(ChannelSender channel, boolean hasDeadLetters) {
        return message -> {
            String obstacle = obstacle();
            if (obstacle != null) {
                throw new RetryLaterException("Binding '" + binding + "' cannot handle messages: " + obstacle, null);
            }
            channel.send(message);
            if (CountingFluxChannel.lacksSubscriber(input.get())) {
                FunctionEndedException ended = new FunctionEndedException(binding);
                throw hasDeadLetters ? ended : new RetryLaterException(String.valueOf(ended.getMessage()), null);
            }
        };
    }
}
