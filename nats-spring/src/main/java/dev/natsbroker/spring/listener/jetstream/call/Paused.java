package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import java.util.List;

/** The deliveries of a call that have met an outage, in their order. They have no answer, and the handler is to get them again. */
public record Paused(List<Delivery> deliveries, Throwable cause) {}
