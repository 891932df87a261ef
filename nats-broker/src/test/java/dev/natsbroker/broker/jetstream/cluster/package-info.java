/** Replicated streams as clients see them, on brokers in this JVM. */
@NullMarked
package dev.natsbroker.broker.jetstream.cluster;

import org.jspecify.annotations.NullMarked;
