package dev.natsbroker.broker.release;

import java.util.List;
import java.util.Locale;

/** How a recorded store was written and left. Each word of a constant is one property. None is encrypted and killed, because the preallocated journal would not compress. */
enum StoreKind {
    SINGLE_STOPPED,
    SINGLE_KILLED,
    SINGLE_INDEXED_KILLED,
    SINGLE_ENCRYPTED_STOPPED,
    SINGLE_TAKEOVER_STOPPED,
    CLUSTER_STOPPED,
    CLUSTER_KILLED,
    CLUSTER_ENCRYPTED_STOPPED;

    /** Those that each release since 0.4.0 has. */
    static List<StoreKind> recorded() {
        return List.of(
                SINGLE_KILLED, SINGLE_ENCRYPTED_STOPPED, SINGLE_TAKEOVER_STOPPED, CLUSTER_STOPPED, CLUSTER_KILLED);
    }

    int servers() {
        return name().contains("CLUSTER") ? 3 : 1;
    }

    boolean isKilled() {
        return name().contains("KILLED");
    }

    boolean isEncrypted() {
        return name().contains("ENCRYPTED");
    }

    boolean hasIndexesOnDisk() {
        return name().contains("INDEXED");
    }

    boolean isTakenOver() {
        return name().contains("TAKEOVER");
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".zip";
    }
}
