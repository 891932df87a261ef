/** Micrometer observations of sent and received messages, with trace context in the headers. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.observation;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
