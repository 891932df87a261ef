/** The logs of a lane, and how streams share a replicated one. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.log;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
