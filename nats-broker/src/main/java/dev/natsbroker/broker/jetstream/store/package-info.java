/** The interfaces of stream and consumer stores, and their shared parts: records, the subject table, consumer state. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
