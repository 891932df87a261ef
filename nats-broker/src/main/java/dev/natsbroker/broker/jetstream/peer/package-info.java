/** How the JetStream servers of a cluster talk to each other: calls, their encoding, and the time that they run on. */
@NullMarked
package dev.natsbroker.broker.jetstream.peer;

import org.jspecify.annotations.NullMarked;
