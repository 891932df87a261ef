/** Where a stream and its consumers are stored, in files or in memory, and the definitions that are stored with them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.storage;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
