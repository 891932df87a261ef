/**
 * The persistent state of a replica: its log entries, term and vote. Independent of elections and of other servers.
 *
 * <pre>
 *   member            this replica's identity, its vote, and where its log begins
 *   synced            the index up to which the log has been synced
 *   INDEX-SALT.log    the entries from INDEX on, up to where the next such file begins
 *   *.spare           compacted files, kept for reuse
 *   damaged/          the files that were set aside last
 * </pre>
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.log;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
