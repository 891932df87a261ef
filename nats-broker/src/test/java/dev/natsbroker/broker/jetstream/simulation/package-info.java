/** Whole JetStream clusters in one thread on virtual time, from a seed: everything above the ports of consensus. */
@NullMarked
package dev.natsbroker.broker.jetstream.simulation;

import org.jspecify.annotations.NullMarked;
