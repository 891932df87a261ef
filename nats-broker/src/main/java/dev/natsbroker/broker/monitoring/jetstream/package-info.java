/** The JetStream monitoring pages and health problems. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.jetstream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
