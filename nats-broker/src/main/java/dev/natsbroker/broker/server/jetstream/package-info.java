/** The service that runs JetStream and its replication. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.jetstream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
