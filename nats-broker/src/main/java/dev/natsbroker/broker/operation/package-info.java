/**
 * The form of all work that outlives a request: named states, checked transitions, and a list for the operator.
 *
 * <p>The enum of an {@code Operation} has all states and one table of transitions ({@code OperationState}), and the operation has one clean-up. In a
 * {@code SteppedOperation} each state starts one piece of work, whose result is the next state; events move the others on. Each runs on one kind of
 * server:
 *
 * <ul>
 *   <li>{@code StepDown} on the old leader, and {@code GroupTransfer} on the leader of the group;
 *   <li>{@code ExportStage} and {@code CopyStage} on the leader of the target;
 *   <li>{@code StreamRescue} and {@code RestoreReceiver} on the meta leader, and {@code MetaRescue} on each server that is asked;
 *   <li>{@code ClusterTakeover} on each member with files;
 *   <li>{@code SnapshotSender} and {@code Redrive} on the leader of their stream.
 * </ul>
 *
 * <p>An MQTT session ({@code SessionStep}) and the removal of redriven dead letters have such a table too, but are not listed. One question and its
 * answer remain a future: fetching the catalog, continuing a group of two ({@code PairRecovery}), a step of a live migration. Removing or evacuating
 * a server is one change of the catalog, from which moves follow. The takeover of a single server is part of its start.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.operation;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
