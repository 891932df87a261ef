package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.runtime.HeapPlan;

/**
 * The disk and memory that the replicas of a server share.
 *
 * @param sinceCheckpoint the log that no checkpoint holds yet
 * @param excess the removed messages that stay in the files of busy streams
 * @param unconfirmed the blocks that leaders have not committed yet
 * @param blockBuffers the buffers in which leaders collect blocks
 * @param heldGets the direct gets that wait on followers
 * @param repairBatches the fetched messages that are not written yet
 */
public record ReplicaBudgets(
        ServerBudget sinceCheckpoint,
        ServerBudget excess,
        ServerBudget unconfirmed,
        ServerBudget blockBuffers,
        ServerBudget heldGets,
        ServerBudget repairBatches) {

    /** Creates the budgets of a server whose disk has the allowances of so many groups. */
    public ReplicaBudgets(int fullGroupsOnDisk) {
        this(
                new ServerBudget(fullGroupsOnDisk),
                new ServerBudget(fullGroupsOnDisk),
                new ServerBudget(HeapPlan.fullRaftGroups()),
                new ServerBudget(HeapPlan.fullRaftGroups()),
                new ServerBudget(HeapPlan.fullRaftGroups()),
                new ServerBudget(HeapPlan.fullRaftGroups()));
    }
}
