/** Containers that consume from JetStream: acknowledgment, retries, dead letters, declared consumers. */
@NullMarked
package dev.natsbroker.spring.listener.jetstream;

import org.jspecify.annotations.NullMarked;
