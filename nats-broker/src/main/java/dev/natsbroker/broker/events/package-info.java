/** What the server tells by itself: advisories, as records, and the port through which they leave. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.events;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
