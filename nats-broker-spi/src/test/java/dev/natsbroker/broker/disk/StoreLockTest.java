package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class StoreLockTest {
    @Test
    void shouldKeepTheLockWhenASecondBrokerOfTheJvmIsRejected(@TempDir Path store) throws IOException {
        StoreLock lock = StoreLock.take(store);
        Path alias = store.resolveSibling(store.getFileName() + "-alias");
        Files.createSymbolicLink(alias, store);

        assertThatThrownBy(() -> StoreLock.take(store)).hasMessageContaining("in use by another server");
        assertThatThrownBy(() -> StoreLock.take(alias)).hasMessageContaining("in use by another server");

        Files.delete(alias);
        Path locks = Path.of("/proc/locks"); // what the operating system says
        assumeThat(locks).isReadable();
        String file = ":" + Files.getAttribute(store.resolve("lock"), "unix:ino") + " ";
        assertThat(Files.readString(locks)).contains(file);
        lock.close();
        assertThat(Files.readString(locks)).doesNotContain(file);
    }

    @Test
    void shouldGiveTheStoreToTheNextOne(@TempDir Path store) throws IOException {
        StoreLock.take(store).close();

        StoreLock.take(store).close();
    }
}
