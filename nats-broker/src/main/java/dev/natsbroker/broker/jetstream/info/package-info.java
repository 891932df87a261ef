/** What JetStream reports about accounts, streams, consumers and their replicas: immutable values with their JSON. */
@NullMarked
package dev.natsbroker.broker.jetstream.info;

import org.jspecify.annotations.NullMarked;
