/**
 * Consensus by Apache Ratis: it holds the elections, checks and commits the entries, changes the members and transfers the leadership. This
 * package gives it a transport over the peer network ({@code PeerRpc}, {@code PipelinedAppender}) and a log ({@code StoredRaftLog}). What it
 * asks of Ratis stands in {@code RatisServer}, and what is not public of that in {@code PrivateMember}.
 *
 * <p>A {@code RatisReplica} lasts from open to close. It has one {@code RaftNode} at a time, and starts another after a failure or a copied
 * checkpoint. Nearly everything belongs to the replica's {@code Worker}; another thread waits for the device, so that a slow disk delays no
 * heartbeat.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.ratis;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
