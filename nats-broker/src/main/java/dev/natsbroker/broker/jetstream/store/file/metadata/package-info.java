/**
 * The metadata of a file store: the configuration, the consumers, the message ids, the producers and the note.
 *
 * <p>Each checkpoint writes the whole table of producers under its own number, and deletes the one before it; after the loss of the secret, the file
 * is empty. A table with a lower number than the checkpoint's, as an older release leaves it, gives only its secret. The table goes with the
 * configuration in a repair, and with the consumers in a move.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.metadata;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
