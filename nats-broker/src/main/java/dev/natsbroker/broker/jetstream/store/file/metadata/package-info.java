/** The metadata of a file store: the configuration, the consumers, the message ids, the producers and the note. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.metadata;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
