package dev.natsbroker.broker.vitals;

/** Makes the vital signs of a working disk bad. */
public final class BadDisks {
    private BadDisks() {}

    public static void hangOneSync(DiskVitals disk) {
        disk.syncs().begin();
    }

    /** Returns what ends it. */
    public static Runnable beginSync(DiskVitals disk) {
        long began = disk.syncs().begin();
        return () -> disk.syncs().end(began, true);
    }

    public static void failProbes(DiskVitals disk) {
        disk.writeError("Read-only file system");
    }
}
