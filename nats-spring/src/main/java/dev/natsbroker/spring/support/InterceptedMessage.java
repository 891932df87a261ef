package dev.natsbroker.spring.support;

import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A message that has passed the {@link SendInterceptor}s, on its way through interfaces that an application may implement or call itself.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class InterceptedMessage extends NatsMessage {
    /** Does not copy its arguments. */
    public InterceptedMessage(String subject, Headers headers, byte @Nullable [] body) {
        super(subject, null, headers, body);
    }
}
