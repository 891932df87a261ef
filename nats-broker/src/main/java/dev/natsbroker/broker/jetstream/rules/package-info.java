/** What configurations of streams and consumers must be like, alone and together, and how they may change. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.rules;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
