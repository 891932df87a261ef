/** What the pages on JetStream show, and what is wrong with it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.jetstream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
