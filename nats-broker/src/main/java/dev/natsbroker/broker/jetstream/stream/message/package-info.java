/** Inbound and outbound messages of a stream: headers, TTL, copies. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
