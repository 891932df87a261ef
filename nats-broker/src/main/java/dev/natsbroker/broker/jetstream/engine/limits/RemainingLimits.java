package dev.natsbroker.broker.jetstream.engine.limits;

/**
 * What is left of an account's limits for this server, by the latest reports of all servers.
 *
 * @param memoryCeilings by replica count: the maximum memory usage of the account on this server; negative for no limit
 * @param fileCeilings the same for files
 */
public record RemainingLimits(long[] memoryCeilings, long[] fileCeilings) {

    boolean hasSpaceFor(StorageUsage here, boolean memory, long bytes, int replicas) {
        long ceiling = (memory ? memoryCeilings : fileCeilings)[replicas];
        return ceiling < 0 || here.used(memory) + bytes <= ceiling;
    }
}
