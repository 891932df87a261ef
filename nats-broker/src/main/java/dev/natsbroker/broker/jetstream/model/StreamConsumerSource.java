package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * An existing consumer that a mirror or source uses.
 *
 * @param name its name
 * @param deliverSubject where it delivers
 */
public record StreamConsumerSource(
        @OmitEmpty String name, @OmitEmpty String deliverSubject) {}
