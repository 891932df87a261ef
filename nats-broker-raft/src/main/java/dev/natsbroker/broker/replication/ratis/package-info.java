/**
 * Consensus by Apache Ratis: it runs the elections, checks and commits the entries, changes the members and transfers the leadership. This
 * package gives it a transport over the peer network ({@code PeerRpc}, {@code PipelinedAppender}) and a log ({@code StoredRaftLog}). Calls to
 * Ratis's public API are in {@code RatisServer}, and reflective access is in {@code PrivateMember}.
 *
 * <p>A {@code RatisReplica} lasts from open to close. It has one {@code RaftNode} at a time, and starts another after a failure or a copied
 * checkpoint. Nearly everything is owned by the replica's worker, a {@code ReplicaExecutor}; another thread does the fsyncs, so that a slow
 * disk delays no heartbeat.
 *
 * <p>{@code RatisServer} contains the calls to Ratis's public API. A block is proposed as a client write. A large block takes several entries, and is
 * skipped unless all of them were written in one term.
 *
 * <p>The transport plugs in as an {@code RpcType}, and the appender through a {@code ServerFactory}. Ratis has no API to replace its log, so
 * {@code LogPlug} uses reflection. {@code PrivateMember} lists every member that is accessed that way.
 *
 * <p>A vote takes two syncs, which on slow disks outlast Ratis's round. So a candidate sends its requests while it writes its own vote, and lets the
 * round begin only when a majority has replied ({@code Candidacy}). Ratis then asks again, and gets its replies at once. Until 0.7 s after that, the
 * candidate and its voters answer no pre-votes.
 *
 * <p>Members may have different election timeouts. Each reply therefore states the lease that it grants ({@code FollowerLease}). A replica records a
 * lease of more than 600 ms in the file {@code lease} before it grants one, so that it honors it after a restart ({@code EarlierLeases}).
 *
 * <p>After a change, run {@code ReplicatedLogContract} and {@code RandomFaultsTest}. {@code ElectionTimeoutsTest} covers leases between members with
 * different timeouts, {@code SlowDiskTest} commits without one member's disk, {@code ProgressTest} slow disks and bad links, {@code OldCopyTest}
 * rollback detection, and {@code LogStoreTest} the files.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.ratis;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
