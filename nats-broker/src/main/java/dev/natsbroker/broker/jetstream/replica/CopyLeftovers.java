package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What a replica's directory may hold from release 0.2.0, which repaired a replica by copying all files of another one. Releases up to 0.4.0 did
 * the same beside such a server. Blocks on disk I/O.
 *
 * <pre>
 *   data/damaged   damage was found, and has not been repaired
 *   incoming/      the data of another replica; complete and durable before data/ is moved away
 *   outdated/      the data that it replaces
 * </pre>
 */
record CopyLeftovers(ReplicaFiles files) {

    /** Finishes a copy that lacked only its last rename, and removes any other. Called before the manifest is read. */
    void settle() throws IOException {
        Disk disk = files.disk();
        Path incoming = files.root().resolve("incoming");
        if (!disk.exists(files.data()) && disk.exists(incoming.resolve(ReplicaFiles.MANIFEST))) {
            disk.move(incoming, files.data());
            disk.syncDirectory(files.root());
        }
        if (disk.exists(files.data())) { // otherwise they may be all that is left of this replica
            disk.discard(incoming);
            disk.discard(files.root().resolve("outdated"));
        }
    }

    /** Whether the files are marked as damaged; returns true only once. */
    boolean takeDamageMark() throws IOException {
        Path mark = files.data().resolve("damaged");
        boolean isThere = files.disk().exists(mark);
        if (isThere) {
            files.disk().delete(mark);
        }
        return isThere;
    }
}
