package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.ListenerObservation.Processing;
import dev.natsbroker.spring.listener.ListenerObservation.Scope;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Wraps a container's handler invocations in observations. */
public record ListenerObserver(ListenerObservation observation, NatsListenerContainer container, String source) {
    private static final Logger log = OneLineLogger.of(ListenerObserver.class);

    /** @param onEnd gets a failure within the observation, so that log lines and dead letters belong to the message's trace; or else null */
    Link around(Link next, BiConsumer<Deliveries, @Nullable Throwable> onEnd) {
        return deliveries -> {
            Processing processing = Processing.NONE;
            Scope scope = Scope.NONE;
            try {
                processing = switch (deliveries) {
                    case Delivery one -> observation.start(container, source, one.message());
                    case Batch batch -> observation.startBatch(container, source, batch.messages());
                };
                scope = processing.enter();
                next.call(deliveries);
            } catch (Throwable e) { // including errors: the message has failed, and the thread must survive
                onEnd.accept(deliveries, e);
                end(processing, scope, e);
                return;
            }
            end(processing, scope, null);
            onEnd.accept(deliveries, null);
        };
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
