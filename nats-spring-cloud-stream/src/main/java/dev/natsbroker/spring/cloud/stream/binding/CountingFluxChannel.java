package dev.natsbroker.spring.cloud.stream.binding;

import java.util.concurrent.atomic.AtomicInteger;
import org.reactivestreams.Subscriber;
import org.springframework.integration.channel.AbstractSubscribableChannel;
import org.springframework.integration.channel.FluxMessageChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import reactor.core.publisher.Flux;

/** The channel of a reactive function. Unlike its superclass, it reports whether it has subscribers. Thread-safe. */
public final class CountingFluxChannel extends FluxMessageChannel {

    private final AtomicInteger subscribers = new AtomicInteger();

    /** Whether a channel of any type is known to be unable to accept a message because it has no subscriber. */
    public static boolean lacksSubscriber(MessageChannel channel) {
        return channel instanceof CountingFluxChannel flux
                ? flux.subscribers.get() <= 0
                : channel instanceof AbstractSubscribableChannel plain && plain.getSubscriberCount() == 0;
    }

    @Override
    public void subscribe(Subscriber<? super Message<?>> subscriber) {
        Flux.<Message<?>>from(super::subscribe)
                .doFinally(signal -> subscribers.decrementAndGet())
                .subscribe(subscriber);
        subscribers.incrementAndGet();
    }
}
