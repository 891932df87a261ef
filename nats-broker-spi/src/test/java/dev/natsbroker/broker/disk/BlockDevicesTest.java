package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class BlockDevicesTest {
    @TempDir
    private Path folder;

    @Test
    void shouldNameADeviceAsLinuxDoes() {
        assertThat(BlockDevices.nameOf(0xfe01)).isEqualTo("254:1");
        assertThat(BlockDevices.nameOf(0x11032c)).isEqualTo("259:300");
    }

    @Test
    void shouldFindTheAttachmentOfADiskAndOfItsPartition() throws IOException {
        BlockDevices devices = new BlockDevices(folder);
        Path entry = folder.resolve(BlockDevices.nameOf((long) Files.getAttribute(folder, "unix:dev")));
        Path partition = Files.createDirectories(folder.resolve("sda/sda1"));
        Files.writeString(folder.resolve("sda/diskseq"), "7\n");
        assertThat(devices.attachmentOf(folder)).isEmpty();

        Files.createSymbolicLink(entry, partition);
        assertThat(devices.attachmentOf(folder)).isEqualTo("7");

        Files.delete(entry);
        Files.createSymbolicLink(entry, folder.resolve("sda"));
        assertThat(devices.attachmentOf(folder)).isEqualTo("7");
    }
}
