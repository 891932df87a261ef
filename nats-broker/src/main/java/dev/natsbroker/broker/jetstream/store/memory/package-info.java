/** The store of streams with memory storage. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.memory;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
