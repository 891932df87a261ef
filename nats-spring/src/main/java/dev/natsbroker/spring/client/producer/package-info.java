/**
 * Publishes to streams, each message once and in order. Begin at {@code Producer}.
 *
 * <p>All publishes to streams of a connection share a {@code Producer}: one lock, one subscription and one timer around {@code PublishQueue}, a state
 * machine without threads or clock. Templates, results, dead letters, the outbox and the binder get a {@code PublishOutcome} from it, and
 * {@code ErrorCodes} says for all of them what may be tried again. A stream that checks the order has a {@code StreamQueue} of its own, with the
 * {@code SequenceProtocol}; the queues for other streams have the {@code IdProtocol}. On a busy connection {@code PackingSender} hands jnats many
 * publishes as one reference, which {@code OutboundFilter} replaces by their bytes; a stream's {@code AckRuns} acknowledges them together.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.producer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
