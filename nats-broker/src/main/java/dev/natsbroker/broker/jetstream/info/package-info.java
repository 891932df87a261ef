/** What JetStream reports about accounts, streams, consumers and their replicas: immutable values with their JSON. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.info;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
