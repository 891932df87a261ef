/** What the parts of a stream share: its context, its lane, times, ids, and the responses that wait for the log. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.core;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
