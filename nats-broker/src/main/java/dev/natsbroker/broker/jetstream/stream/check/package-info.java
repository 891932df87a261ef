/** Whether a message may be stored, and what counters make of it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.check;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
