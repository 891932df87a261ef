/**
 * Consensus by Apache Ratis: it runs the elections, checks and commits the entries, changes the members and transfers the leadership. This
 * package gives it a transport over the peer network ({@code PeerRpc}, {@code PipelinedAppender}) and a log ({@code StoredRaftLog}). Calls to
 * Ratis's public API are in {@code RatisServer}, and reflective access is in {@code PrivateMember}.
 *
 * <p>A {@code RatisReplica} lasts from open to close. It has one {@code RaftNode} at a time, and starts another after a failure or a copied
 * checkpoint. Nearly everything is owned by the replica's worker, a {@code ReplicaExecutor}; another thread does the fsyncs, so that a slow
 * disk delays no heartbeat.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.ratis;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
