/** Validation of published messages, and the rules of counters. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.check;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
