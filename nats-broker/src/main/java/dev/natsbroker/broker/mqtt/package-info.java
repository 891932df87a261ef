/**
 * MQTT connections: the handshake, publishing, and the delivery of messages that are not stored.
 *
 * <p>{@code PublishReader} routes a message with QoS 0, which {@code LiveDelivery} sends. {@code PublishPipeline} retains, routes and stores the
 * others, which reach a subscriber through its {@code SessionConsumer} and {@code SessionOutbox}.
 *
 * <p>A connection and its session belong to one event loop. A QoS 0 message without properties is converted in place; the others are copied, because
 * they wait for a stream, a client or Netty's codec.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.mqtt;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
