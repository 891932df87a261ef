/** The write-ahead log of a lane: group commit, checkpoints, recovery. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.journal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
