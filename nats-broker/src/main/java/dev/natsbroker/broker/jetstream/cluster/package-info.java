/**
 * One server's part in a JetStream cluster: it discovers the other servers, stores the streams that the catalog assigns to it, and serves
 * those that it leads.
 *
 * <p>A server's catalog may be stale, so a leader logs the revision that it acts on ({@code Block.FENCE}), and no later leader acts on an older one.
 * Data is deleted only if the catalog has assigned it and no longer lists it.
 *
 * <p>Groups never change their servers; streams move. Scaling, placement and server replacement are one mechanism: the new assignment copies the
 * messages, the meta leader freezes the stream, the new assignment copies the rest, and the meta leader switches to it. If some servers keep the
 * stream, it is first frozen while they export it as in a step-down. The new assignment imports that, and copies only what follows once its other
 * replicas are repaired. Each attempt exports to a new copy number, so that exports of different moments never meet. If a message is erased during
 * the copy, or the leader changes, the move erases all messages removed meanwhile, because it cannot tell them apart.
 *
 * <p>A move is a sequence of stages in the catalog, each a long operation. The {@code Reconciler} on the leader of its target runs the current one. A
 * stage stores nothing itself, so a new leader simply starts it again.
 *
 * <p>A step-down is a move in place ({@code StepDown}). The stream is frozen, each replica exports its store by hard links ({@code StoreExport}), and
 * once a quorum has, the new group logs {@code Block.IMPORT}. A replica that has missed the step-down starts from a copy that the stream has left on
 * its server ({@code FormerCopies}), and repairs the rest.
 *
 * <p>A rescue continues a group without a quorum as a new group. The survivor renames its files and copies its log, ending it with an entry that
 * makes it the only member ({@code ReplicaTransfer}, {@code Consensus.continueLog}). The new group has another name, so old members cannot reach it,
 * and its streams run once a quorum of its servers has joined. The catalog decides which replica survives ({@code PairRecovery},
 * {@code StreamRescue}); for the meta group, heartbeats spread a {@code MetaEpoch} ({@code MetaRescue}). A server that returns never deletes what may
 * be the only copy of a stream ({@code Rescue}).
 *
 * <p>When a stream passes publishes on ({@code PublishHandover}), the successor's last sequence and term prove that no third leader has stored those
 * publishes. After a crash, a message that no receiver has accepted waits in its router ({@code UnroutedMessages}).
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
