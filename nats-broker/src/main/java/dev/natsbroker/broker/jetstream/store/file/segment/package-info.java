/** The messages of a file store: writing, reading, indexing, removing, compacting and loading its segments. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.segment;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
