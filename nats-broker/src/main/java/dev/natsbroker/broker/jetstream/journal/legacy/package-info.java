/** Marks an encrypted store with the file that the stores of all releases have for that. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.journal.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
