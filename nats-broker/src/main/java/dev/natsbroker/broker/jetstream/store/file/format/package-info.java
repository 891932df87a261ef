/** The names and byte layouts of a stream's files and records, as docs/internals/store-format.md describes them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.format;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
