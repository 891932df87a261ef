/**
 * A sorted map on disk behind a bounded cache (a log-structured merge tree), for the indexes of large streams.
 *
 * <p>The newest entries are in memory. They become a run at a size limit and at each checkpoint, and four or more runs of similar size are merged in
 * the background.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.lsm;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
