/** Messages on their way into a stream and out of it: headers, time to live, copies. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.message;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
