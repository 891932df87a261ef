/**
 * The vital signs of a server: how long syncs and commits take, whether the store can be written, lost links, the offsets of the other clocks, and
 * the heap after a collection. Nothing here runs for each message. Monitoring shows them, and a cluster chooses its leaders and timeouts by them.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.vitals;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
