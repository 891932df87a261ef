/** One server's part in a JetStream cluster: it finds the others, holds what the catalog gives it, and serves what it leads. */
@NullMarked
package dev.natsbroker.broker.jetstream.cluster;

import org.jspecify.annotations.NullMarked;
