package dev.natsbroker.broker.jetstream.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StoreSizesTest {
    private static final int KIB = 1024;

    private final SimulatedDisk disk = new SimulatedDisk(1);

    private void write(Path path, int bytes) throws IOException {
        disk.createDirectories(path.getParent());
        try (DiskFile file = disk.open(path)) {
            file.write(ByteBuffer.allocate(bytes), 0);
        }
    }

    private static long automaticLimit(StoreRoot root) {
        return StoreSizes.of(JetStreamOptions.defaults(), root, MessageHeap.ofProcess(HeapBudget.ofProcess()))
                .fileBytes();
    }

    @Test
    void shouldCountWhatIsStoredButNotTheFilesOfOthers() throws IOException {
        disk.capacity(800 * KIB);
        StoreRoot root = StoreRoot.open(disk, Path.of("/store/jetstream"));

        write(root.stream("A", "S").resolve("stream.meta"), 4 * KIB);
        write(root.stream("A", "S").resolve("1.seg"), 396 * KIB);
        assertThat(automaticLimit(root)).isEqualTo(600 * KIB);

        write(Path.of("/store/backup.tar"), 200 * KIB);
        assertThat(automaticLimit(root)).isEqualTo(450 * KIB);
    }
}
