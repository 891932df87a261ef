/** The JetStream API, {@code $JS.API}: handles requests on a lane of its own. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.api;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
