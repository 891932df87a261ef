/** The subjects of a file stream with their totals: in memory while they are few, and on disk beyond the memory budget. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.subjects;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
