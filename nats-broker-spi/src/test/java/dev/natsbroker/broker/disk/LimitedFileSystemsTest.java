package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file layer on file systems that lack something. */
class LimitedFileSystemsTest {
    private final Disk disk = Disk.system();

    @TempDir
    Path folder;

    /** As on Windows, the folders of a zip file cannot be opened. */
    @Test
    void shouldNotSyncFoldersThatCannotBeOpened() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
            Path directory = Files.createDirectory(zip.getPath("/store"));
            assertThatThrownBy(() -> FileChannel.open(directory).close()).isInstanceOf(IOException.class);

            assertThatCode(() -> disk.syncDirectory(directory)).doesNotThrowAnyException();
        }
    }

    @Test
    void shouldDoWithoutSyncAndDirectIoWhereTheFileSystemHasNone() {
        Path proc = Path.of("/proc/self");
        assumeThat(proc).isDirectory();

        assertThatCode(() -> disk.syncDirectory(proc)).doesNotThrowAnyException();
        assertThatCode(() -> assertThat(disk.openUncached(proc.resolve("comm"), 4096))
                        .isNull())
                .doesNotThrowAnyException();
    }

    @Test
    @Tag("full")
    void shouldStillFailToSyncAMissingFolder() {
        assumeThat(folder.getFileSystem().supportedFileAttributeViews()).contains("posix");

        assertThatThrownBy(() -> disk.syncDirectory(folder.resolve("missing"))).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void shouldHaveATestDiskThatRefusesWhatWindowsRefuses() throws IOException {
        RestrictedDisk restricted = new RestrictedDisk(disk);
        Path path = Files.createDirectory(folder.resolve("sub")).resolve("open");
        Path other = Files.createFile(folder.resolve("other"));

        DiskFile file = restricted.open(path);
        assertThatThrownBy(() -> restricted.delete(path)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> restricted.move(other, path)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> restricted.move(path.getParent(), folder.resolve("moved")))
                .isInstanceOf(AccessDeniedException.class);
        file.close();
        restricted.delete(path);

        assertThat(restricted.rejections()).hasSize(3);
    }
}
