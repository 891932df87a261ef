package dev.natsbroker.spring.transaction;

import io.nats.client.Message;
import org.apiguardian.api.API;
import reactor.core.publisher.Mono;

/**
 * An {@link Outbox} for reactive transactions. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface ReactiveOutbox {
    /** Adds a message to the subscriber's transaction, if there is one. The message has an id, and the outbox may add to its headers. */
    Mono<Void> add(String key, Message message);
}
