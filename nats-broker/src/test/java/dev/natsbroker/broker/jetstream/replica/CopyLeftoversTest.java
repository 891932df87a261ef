package dev.natsbroker.broker.jetstream.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The directory of a replica, as a kill leaves it at each step of a file copy of release 0.2.0. */
class CopyLeftoversTest {

    private static final long OWN = 5;
    private static final long COPIED = 9;

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final Path root = Path.of("/replica").toAbsolutePath();
    private final ReplicaFiles files = new ReplicaFiles(disk, root);

    private void checkpoint(String folder, long index) throws IOException {
        Folders.make(disk, root.resolve(folder).resolve("1"));
        new RecordFile<>(disk, root.resolve(folder).resolve("manifest"), Manifest.class)
                .write(new Manifest(new LogPosition(1, index), List.of("1"), new byte[0], null));
    }

    private void assertThatItOpensAt(long index) throws IOException {
        new CopyLeftovers(files).settle();

        assertThat(files.mark().index()).isEqualTo(index);
        assertThat(disk.exists(files.data().resolve("1"))).isTrue();
        assertThat(disk.list(root)).containsExactly(files.data());
    }

    @Test
    void shouldKeepItsOwnFilesIfTheCopyIsPartial() throws IOException {
        checkpoint("data", OWN);
        Folders.make(disk, root.resolve("incoming").resolve("1"));

        assertThatItOpensAt(OWN);
    }

    @Test
    void shouldKeepItsOwnFilesUntilTheyAreMovedAway() throws IOException {
        checkpoint("data", OWN);
        checkpoint("incoming", COPIED);

        assertThatItOpensAt(OWN);
    }

    @Test
    void shouldTakeTheCopyIfItsOwnFilesWereMovedAway() throws IOException {
        checkpoint("outdated", OWN);
        checkpoint("incoming", COPIED);

        assertThatItOpensAt(COPIED);
    }

    @Test
    void shouldRemoveNothingIfItsOwnFilesWereMovedAwayAndTheCopyHasLostItsManifest() throws IOException {
        checkpoint("outdated", OWN);
        Folders.make(disk, root.resolve("incoming").resolve("1"));

        new CopyLeftovers(files).settle();

        assertThat(disk.list(root)).containsExactlyInAnyOrder(root.resolve("outdated"), root.resolve("incoming"));
    }

    @Test
    void shouldRemoveTheFilesThatTheCopyHasReplaced() throws IOException {
        checkpoint("outdated", OWN);
        checkpoint("data", COPIED);

        assertThatItOpensAt(COPIED);
    }
}
