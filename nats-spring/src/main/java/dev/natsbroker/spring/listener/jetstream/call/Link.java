package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;

/** A part of the chain around a handler, which includes all the parts within it. */
@FunctionalInterface
interface Link {
    void call(Deliveries deliveries) throws Exception;
}
