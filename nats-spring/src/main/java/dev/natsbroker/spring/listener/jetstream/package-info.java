/** Containers that consume from JetStream: acknowledgement, retries, dead letters, declared consumers. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.listener.jetstream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
