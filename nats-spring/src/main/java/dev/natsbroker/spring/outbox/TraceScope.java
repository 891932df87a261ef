package dev.natsbroker.spring.outbox;

import io.nats.client.impl.Headers;
import java.util.function.Supplier;
import org.apiguardian.api.API;

/**
 * Makes a row's trace the current one while the relay sends it. An agent that instruments the NATS client would otherwise begin a new trace.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface TraceScope {
    /** For a client that sends headers as they are. */
    TraceScope NONE = new TraceScope() {
        @Override
        public <T> T within(Headers headers, Supplier<T> sending) {
            return sending.get();
        }
    };

    /** Calls {@code sending} in the trace that the headers name. */
    <T> T within(Headers headers, Supplier<T> sending);
}
