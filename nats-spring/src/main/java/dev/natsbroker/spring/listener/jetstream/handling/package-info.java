/** The state of the messages that a listener has received, from their arrival to their acknowledgement. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.handling;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
