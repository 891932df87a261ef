/** The streams of one group as the state of a replicated log: many streams, with their consumers, share its blocks. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.group;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
