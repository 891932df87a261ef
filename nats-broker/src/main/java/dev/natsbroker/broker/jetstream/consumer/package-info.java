/** Consumers: delivery by pull and push, acknowledgements, redelivery, priority groups, flow control. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.consumer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
