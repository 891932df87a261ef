package dev.natsbroker.spring.listener;

import io.nats.client.Message;
import java.time.Duration;
import org.apiguardian.api.API;

/**
 * A {@link ListenerHandler} whose requesters give up after a time. Under a backlog, its container takes the newest request first, and drops those
 * that nobody waits for any more.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface ExpiringRequests {
    /** The least that {@link #patienceOf} returns. A request that has waited no longer need not be read. */
    Duration PATIENCE_MIN = Duration.ofSeconds(1);

    /** The longest that the sender may wait for the response, counted from the arrival of the request. Must not throw. */
    Duration patienceOf(Message request);
}
