package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemDiskTest {
    private final Disk disk = Disk.system();

    @Test
    void shouldReadBackWhatWasWritten(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("sub/a");
        disk.createDirectories(path.getParent());
        try (DiskFile file = disk.open(path)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 2);
            file.force();
            disk.syncDirectory(path.getParent());

            ByteBuffer target = ByteBuffer.allocate(10);
            assertThat(file.read(target, 1)).isEqualTo(5);
            assertThat(target.array()).startsWith(0, 1, 2, 3, 4);
            file.truncate(3);
            assertThat(file.size()).isEqualTo(3);
        }
    }

    /** A name that is too long is the one such error that a test can provoke. */
    @Test
    void shouldNotTakeAFailedLookupForAnEmptyDirectory(@TempDir Path directory) throws IOException {
        disk.open(directory.resolve("file")).close();

        assertThatThrownBy(() -> disk.list(directory.resolve("x".repeat(300)))).isInstanceOf(IOException.class);
        assertThat(disk.list(directory.resolve("absent"))).isEmpty();
        assertThat(disk.exists(directory.resolve("file/below"))).isFalse();
    }

    @Test
    void shouldFindANameForTrashWhereEveryLookupFails(@TempDir Path directory) {
        Path failing = directory.resolve("x".repeat(300));

        assertThat(Folders.unusedTrash(disk, failing.resolve("stream"), "1")).hasFileName(".deleted-1");
    }

    @Test
    void shouldDeleteAFileInStepsButKeepTheContentOfItsOtherName(@TempDir Path directory) throws IOException {
        byte[] bytes = new byte[(3 << 20) + 5];
        new Random(1).nextBytes(bytes);
        Path first = Files.write(directory.resolve("first"), bytes);
        Path second = Files.createLink(directory.resolve("second"), first);
        Path symbolic = Files.createSymbolicLink(directory.resolve("symbolic"), second);

        disk.deleteInSteps(first);
        disk.deleteInSteps(symbolic);

        assertThat(second).hasBinaryContent(bytes);

        disk.deleteInSteps(second);
        disk.deleteInSteps(directory.resolve("missing"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldKeepLittleNativeMemoryAfterLargeReadsAndWrites(@TempDir Path directory) throws IOException {
        byte[] bytes = new byte[8 << 20];
        new Random(1).nextBytes(bytes);
        ByteBuffer target = ByteBuffer.allocate(bytes.length + 1);
        long before = nativeBufferBytes();

        try (DiskFile file = disk.open(directory.resolve("a"))) {
            file.write(ByteBuffer.wrap(bytes), 3);
            file.read(target, 3);
        }

        assertThat(nativeBufferBytes() - before).isLessThan(1 << 20);
        assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(bytes));
    }

    private static long nativeBufferBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    @Test
    void shouldReadAWholeFileAndTellWhyItCannot(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("a"), new byte[] {1, 2, 3});

        assertThat(disk.read(file)).containsExactly(1, 2, 3);
        assertThat(disk.read(Files.createFile(directory.resolve("empty")))).isEmpty();
        assertThatThrownBy(() -> disk.read(directory.resolve("missing"))).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> disk.read(directory))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(NoSuchFileException.class);
    }

    @Test
    void shouldListNothingWhereNoDirectoryIs(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("a"));

        assertThat(disk.list(file)).isEmpty();
        assertThat(disk.list(file.resolve("below"))).isEmpty();
    }

    @Test
    void shouldMoveListAndDelete(@TempDir Path directory) throws IOException {
        Path a = directory.resolve("a");
        Path b = directory.resolve("b");
        disk.open(a).close();
        disk.open(b).close();

        disk.move(a, b);

        assertThat(disk.list(directory)).containsExactly(b);
        assertThat(disk.exists(a)).isFalse();
        disk.delete(b);
        disk.delete(b);
        assertThat(disk.list(directory)).isEmpty();
        assertThat(disk.list(b)).isEmpty();
        assertThatThrownBy(() -> disk.openExisting(b)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void shouldWriteWholePagesPastThePageCacheWhereTheFileSystemOffersThat(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("a");
        try (DiskFile file = disk.open(path);
                DiskFile uncached = disk.openUncached(path, 4096)) {
            assumeThat(uncached).isNotNull();
            ByteBuffer page = ByteBuffer.allocateDirect(3 * 4096).alignedSlice(4096);
            page.put(0, (byte) 7).limit(4096);
            uncached.write(page, 4096);
            uncached.force();

            ByteBuffer target = ByteBuffer.allocate(2);
            assertThat(file.read(target, 4096)).isEqualTo(2);
            assertThat(target.array()).containsExactly(7, 0);
            assertThat(file.size()).isEqualTo(8192);
        }
    }

    @Test
    void shouldTellTheSpaceForAPathThatIsNotThereYet(@TempDir Path directory) throws IOException {
        assertThat(disk.usableBytes(directory.resolve("not/there/yet"))).isPositive();
    }

    @Test
    void shouldKnowAFullDiskInTheLanguageOfTheSystem() throws IOException {
        Path full = Path.of("/dev/full");
        assumeThat(Files.exists(full)).isTrue();
        try (DiskFile file = Disk.system().openExisting(full)) {
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(10), 0)).isInstanceOf(DiskFullException.class);
        }
    }

    @Test
    void shouldNotTakeABrokenDiskForAFullOne(@TempDir Path directory) {
        IOException broken = new IOException("Eingabe-/\u00DCbertragungsfehler");

        assertThat(DiskFullCheck.isCauseOf(broken, directory.resolve("file"))).isFalse();
        assertThat(DiskFullCheck.tells("Disk quota exceeded")).isTrue();
    }

    @Test
    void shouldNotTakeADiskWhoseWritesAllFailForFull() {
        assertThat(DiskFullCheck.lacksSpace(failingWith("Input/output error"), false))
                .isFalse();
        assertThat(DiskFullCheck.lacksSpace(failingWith("Read-only file system"), false))
                .isFalse();
        assertThat(DiskFullCheck.lacksSpace(failingWith("No space left on device"), false))
                .isTrue();
    }

    private static WritableByteChannel failingWith(String error) {
        return Channels.newChannel(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException(error);
            }
        });
    }
}
