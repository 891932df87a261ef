package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Logs the first damaged and the first corrected sector of each file. Thread-safe. */
final class SectorReports {
    private static final int FILES_MAX = 4096;

    private final ServerLog log;
    private final Set<Path> damaged = ConcurrentHashMap.newKeySet();
    private final Set<Path> corrected = ConcurrentHashMap.newKeySet();

    SectorReports(ServerLog log) {
        this.log = log;
    }

    void damaged(Path path, long sector) {
        if (isFirst(damaged, path)) {
            log.error("JetStream: " + place(path, sector)
                    + " is damaged or was altered, and cannot be decrypted: check the disk."
                    + " Further sectors of this file are not reported");
        }
    }

    void corrected(Path path, long sector) {
        if (isFirst(corrected, path)) {
            log.warn("JetStream: nothing is lost, but: " + place(path, sector)
                    + " has one flipped bit, which is corrected when it is read");
        }
    }

    private static boolean isFirst(Set<Path> reported, Path path) {
        if (reported.size() >= FILES_MAX) {
            reported.clear();
        }
        return reported.add(path);
    }

    private static String place(Path path, long sector) {
        return "the sector at offset " + sector * SectorCipher.SECTOR_BYTES + " of " + path;
    }
}
