/** Keeps older releases from damaging a store that they cannot read. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.journal.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
