/** One server's part in a JetStream cluster: it finds the others, holds what the catalog gives it, and serves what it leads. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
