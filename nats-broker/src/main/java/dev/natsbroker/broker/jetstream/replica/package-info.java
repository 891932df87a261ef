/** One server's replica of a group: it follows the log or leads, writes checkpoints, and repairs itself from the others. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.replica;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
