/** The redrive of a stream of dead letters, and their removal once their messages are settled. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.redrive;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
