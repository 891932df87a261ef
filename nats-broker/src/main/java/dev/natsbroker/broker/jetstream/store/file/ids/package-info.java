/** The message ids of a file stream: their files, and their index on disk when they exceed the memory budget. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.ids;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
