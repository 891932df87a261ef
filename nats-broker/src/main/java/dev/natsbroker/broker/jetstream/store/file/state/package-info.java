/** What all parts of a file store share: its context, health, progress and damage, and the entries that it logs. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.store.file.state;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
