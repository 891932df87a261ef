package dev.natsbroker.broker.jetstream.store.file.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What follows the segments in a checkpoint file has to be a replica's list of what it lacks. */
class CheckpointFileTest {
    private static final long ASSET = 7;

    @TempDir
    private Path folder;

    @Test
    void shouldKeepWhatIsMissing() throws IOException {
        MissingData loaded = new MissingData();

        loaded.load(writeAndRead(someMissing()).missing());

        assertThat(loaded).hasToString("3 of its messages, from sequence 5 on");
    }

    @ParameterizedTest
    @ValueSource(ints = {-5, -1, 1, 33})
    void shouldCallAnyOtherLengthDamage(int difference) {
        byte[] missing = someMissing();

        assertThatThrownBy(() -> writeAndRead(Arrays.copyOf(missing, missing.length + difference)))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageEndingWith("contradicts itself");
    }

    private static byte[] someMissing() {
        MissingData missing = new MissingData();
        missing.add(RepairPart.MESSAGES, 5, 7);
        return missing.encode();
    }

    private CheckpointFile writeAndRead(byte[] missing) throws IOException {
        Path path = folder.resolve("checkpoint");
        Files.write(path, new CheckpointFile(1, 0, 9, 0, 1, List.of(), missing).encode(ASSET));
        return CheckpointFile.read(Disk.system(), path, ASSET);
    }
}
