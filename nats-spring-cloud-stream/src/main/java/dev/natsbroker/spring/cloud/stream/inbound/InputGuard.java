package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.binding.CountingFluxChannel;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageChannel;

/**
 * Keeps messages from a function that cannot handle them, because its flux has ended or one of its outputs is not bound yet. Thread-safe.
 *
 * @param binding the name of the input binding
 * @param input its channel
 * @param outputs the channels of the function's results, by the names of their bindings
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
     * Sends by {@code channel} only while there is no obstacle. A flux tells its sender nothing of an exception, but cancels its subscription.
     *
     * @param hasDeadLetters whether the message at which a flux ends can be put aside; otherwise it waits for the next start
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
