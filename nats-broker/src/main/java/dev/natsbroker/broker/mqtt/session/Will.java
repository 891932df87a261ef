package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;

/**
 * A will whose subject is mapped and permitted, so that any server can publish it.
 *
 * @param id its JetStream message id, in case two servers do
 * @param expirySeconds the message expiry, which begins when it is published
 */
public record Will(String id, Publication message, long delaySeconds, long expirySeconds) {}
