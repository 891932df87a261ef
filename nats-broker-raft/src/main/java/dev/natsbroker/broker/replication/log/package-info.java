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
 *
 * <p>Entries may hold a message that was erased, or belong to a stream that has moved to another group and may erase one later. After either event
 * the engine writes a checkpoint, and notes its index in the manifest. It calls {@code ReplicatedLog.erase} when all replicas have applied that
 * index, or after 30 s if a quorum has ({@code LogErasure}). The log then deletes its spare files, starts a new segment, cuts the remains of earlier
 * uses off the others, copies the later entries out of the segment that holds the index, and deletes all before them. Each replica does this by
 * itself.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.log;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
