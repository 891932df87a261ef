/**
 * Consumers: delivery by pull and push, acknowledgements, redelivery, priority groups, flow control.
 *
 * <p>A pack is accepted before it is filled ({@code PackRouting}). Its receiver cannot refuse later, so the consumer records each message as
 * delivered when it adds it. The thread sends its open pack before anything else that it publishes.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.consumer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
