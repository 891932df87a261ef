/** Measures a NATS server from outside: load over the network, and the server's CPU time per message. */
@NullMarked
package dev.natsbroker.bench;

import org.jspecify.annotations.NullMarked;
