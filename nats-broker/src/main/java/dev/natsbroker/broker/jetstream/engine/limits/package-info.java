/** The JetStream usage and limits of accounts and of the server. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.limits;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
