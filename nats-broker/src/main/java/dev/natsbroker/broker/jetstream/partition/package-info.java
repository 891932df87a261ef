/**
 * Finds the partition of a publish to the subjects of a partitioned stream. All that it knows comes from the configurations of the streams.
 *
 * <p>Each server joins a queue group on those subjects, and sends what its own connections publish straight to the partition. Subscribers get
 * the publish as any other, so the partition does not republish it. When partitions are added:
 *
 * <ol>
 *   <li>From the first switch on, a server divides by the new count. A publish for a partition that is not open waits on its publisher's thread.
 *   <li>A parent keeps its former subjects for some seconds, for servers that have not learned of the switch. It ignores the publishes that
 *       are marked as sent to a partition.
 *   <li>The switch is confirmed when all servers have learned of it, so the last sequence that is read afterwards is behind those publishes.
 *   <li>A new partition asks its parent for each message id, until the parent has forgotten them.
 * </ol>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.partition;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
