/** Communication between the JetStream servers of a cluster: remote calls, their encoding, and their clock. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.peer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
