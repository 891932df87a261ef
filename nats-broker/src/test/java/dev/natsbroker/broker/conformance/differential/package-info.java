/** Random JetStream scenarios that run on our broker and on a nats-server, which must answer alike. */
@NullMarked
package dev.natsbroker.broker.conformance.differential;

import org.jspecify.annotations.NullMarked;
