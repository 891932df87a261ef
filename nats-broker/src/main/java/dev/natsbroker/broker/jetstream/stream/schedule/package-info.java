/** Scheduled messages (ADR-51). */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.schedule;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
