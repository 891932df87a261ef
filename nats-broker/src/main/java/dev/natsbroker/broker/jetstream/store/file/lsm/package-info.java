/** A sorted map on disk behind a bounded cache (a log-structured merge tree), for the indexes of large streams. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.lsm;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
