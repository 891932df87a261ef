/** Copying the files of a replica from and to servers of release 0.2.0, which cannot repair a store. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.replica.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
