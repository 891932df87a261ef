/**
 * The message ids of a file stream: their files, and their index on disk when they exceed the memory budget.
 *
 * <p>Recovery reads the newest file of each part that is not newer than {@code checkpoint}. If a file is corrupt or there is none, as in an older
 * store or a restored stream, it reads the ids of the stored messages, and the next checkpoint writes them. A stream with at least 65,536 messages or
 * 16 MiB, and no ids, keeps an empty part, so that its start does not search the messages.
 *
 * <p>A part of ids that leaves the memory is written under the number of the next checkpoint, which syncs it.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.ids;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
