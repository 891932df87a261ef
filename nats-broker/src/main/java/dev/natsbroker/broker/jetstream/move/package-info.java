/** Copies a stream from one store to another, in pages, so that it can continue on other servers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.move;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
