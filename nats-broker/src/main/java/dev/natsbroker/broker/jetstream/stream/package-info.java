/** Streams: validation, storage and acknowledgement of published messages, limits, retention and mirroring. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
