/** How the JetStream servers of a cluster talk to each other: calls, their encoding, and the time that they run on. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.peer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
