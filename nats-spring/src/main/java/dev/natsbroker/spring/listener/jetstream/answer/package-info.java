/** Sends the answer to a delivery: an ack, a nak, a termination or a dead letter. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.answer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
