/** Client connections: handshake, subscriptions, outbound queue and slow-consumer handling. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.connection;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
