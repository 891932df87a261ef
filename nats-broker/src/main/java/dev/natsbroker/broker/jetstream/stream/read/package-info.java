/** Direct gets (ADR-31). */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.read;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
