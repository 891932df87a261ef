/** Streams in files: segments of records, their indexes, checkpoints and recovery. The format is described in docs/store-format.md. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
