package dev.natsbroker.broker.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.RestrictedDisk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A replicated log on a disk that lacks what Windows lacks. */
class RestrictedLogTest {
    private final RestrictedDisk disk = new RestrictedDisk(new SimulatedDisk(1));
    private final LogDirectory directory = new LogDirectory(disk, Path.of("/store/group"), "owner", 4000);

    @Test
    void shouldCutReuseAndSetAsideItsFiles() throws IOException {
        directory.create("one");
        try (LogStore store = directory.open(Long.MAX_VALUE)) {
            append(store, 1, 60);
            store.vote(new Vote(2, "other"));
            store.truncate(50);
            store.forget(40, 0);
            append(store, 2, 80);
            store.advanceGeneration();
        }
        try (LogStore store = directory.open(Long.MAX_VALUE)) {
            assertThat(store.logIndex().last().index()).isEqualTo(80);
            assertThat(store.vote()).isEqualTo(new Vote(2, "other"));
        }
        directory.setAside();

        assertThat(disk.rejections()).isEmpty();
        assertThat(disk.openFiles()).isEmpty();
    }

    private static void append(LogStore store, long term, long last) throws IOException {
        for (long index = store.logIndex().last().index() + 1; index <= last; index++) {
            store.append(new Entry(term, index, 0, ByteBuffer.allocate(1000)));
            while (store.durable() < index) {
                store.sync();
            }
        }
    }
}
