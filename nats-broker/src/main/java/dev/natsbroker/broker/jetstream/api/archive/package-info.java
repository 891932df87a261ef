/** The format of snapshots: framed S2 around the entries of a stream. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.api.archive;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
