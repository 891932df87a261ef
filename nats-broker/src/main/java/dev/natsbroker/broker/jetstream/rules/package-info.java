/** Validation of stream and consumer configurations, individually and against each other, and of their updates. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.rules;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
