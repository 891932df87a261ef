/** What stream and consumer stores have to do, and what they share: records, the table of subjects, consumer state. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
