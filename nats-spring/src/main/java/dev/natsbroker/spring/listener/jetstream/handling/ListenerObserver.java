package dev.natsbroker.spring.listener.jetstream.handling;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.ListenerObservation.Processing;
import dev.natsbroker.spring.listener.ListenerObservation.Scope;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import io.nats.client.Message;
import java.util.AbstractList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Wraps a container's handler invocations in observations. */
public record ListenerObserver(ListenerObservation observation, NatsListenerContainer container, String source) {
    private static final Logger log = OneLineLogger.of(ListenerObserver.class);
    /** A call of a handler. */
    public interface Call {
        void run() throws Exception;
    }

    /**
     * Returns whether the call has succeeded.
     *
     * @param onFailure gets whatever it throws, within the observation, so that log lines and dead letters belong to the message's trace
     */
    public boolean observe(Message message, Call call, Consumer<Throwable> onFailure) {
        return observe(message, null, call, onFailure);
    }

    /** The same for a batch, whose messages are created only if a tracer asks for them. */
    public boolean observeBatch(List<? extends Delivery> deliveries, Call call, Consumer<Throwable> onFailure) {
        List<Message> messages = new AbstractList<>() {
            @Override
            public Message get(int index) {
                return deliveries.get(index).message();
            }

            @Override
            public int size() {
                return deliveries.size();
            }
        };
        return observe(messages.getFirst(), messages, call, onFailure);
    }

    private boolean observe(Message message, @Nullable List<Message> batch, Call call, Consumer<Throwable> onFailure) {
        Processing processing = Processing.NONE;
        Scope scope = Scope.NONE;
        try {
            processing = batch == null
                    ? observation.start(container, source, message)
                    : observation.startBatch(container, source, batch);
            scope = processing.enter();
            call.run();
        } catch (Throwable e) { // including errors: the message has failed, and the thread must survive
            onFailure.accept(e);
            end(processing, scope, e);
            return false;
        }
        end(processing, scope, null);
        return true;
    }

    private void end(Processing processing, Scope scope, @Nullable Throwable failure) {
        try {
            scope.close();
            processing.stop(failure);
        } catch (RuntimeException e) {
            log.warn("The observation of listener '{}' could not be stopped", container.getId(), e);
        }
    }
}
