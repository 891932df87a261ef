/**
 * Writes large messages once. A log moves their records from its blocks into <em>blob files</em>, each of which belongs to one stream, and stores a
 * {@linkplain dev.natsbroker.broker.jetstream.blob.Stub stub} that refers to them. The stream gives the same file a second name in its own
 * directory, so that its segments refer to the records too. Each side deletes its name when it has no more use for the file, and erases in a
 * copy of it. Only on a full disk does a stream without replicas overwrite the shared file.
 *
 * <p>Records go to a blob file, until that has 8 MiB, if:
 *
 * <ul>
 *   <li>those of a stream in one block average 2 KiB, and total 8 KiB, because the commit costs a second sync and a partly filled page.
 *   <li>the stream has logged 256 KiB of them within about 64 MiB of log, because otherwise slow streams would leave many tiny files.
 *   <li>fewer than 64 other streams of the log have such a file open, because each costs a sync and a descriptor.
 * </ul>
 *
 * <p>A replica that has no space for the copy creates the marker {@code msgs/erasing}, and tries again.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.blob;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
