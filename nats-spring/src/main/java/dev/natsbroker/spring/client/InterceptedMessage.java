package dev.natsbroker.spring.client;

import dev.natsbroker.spring.support.SendInterceptors;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import org.jspecify.annotations.Nullable;

/** A message that has passed the send interceptors, on its way through interfaces that an application may implement or call itself. */
public final class InterceptedMessage extends NatsMessage {
    /** Does not copy its arguments. */
    public InterceptedMessage(String subject, Headers headers, byte @Nullable [] body) {
        super(subject, null, headers, body);
    }

    /** Runs the interceptors on a copy of the headers; returns {@code message} itself if there are none. */
    public static Message of(Message message, SendInterceptors interceptors) {
        if (interceptors.isEmpty()) {
            return message;
        }
        String subject = message.getSubject();
        return new InterceptedMessage(subject, interceptors.apply(subject, message.getHeaders()), message.getData());
    }
}
