package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.UnsyncedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.util.FileSystemUtils;

/** A directory that is created on demand and deleted when the application shuts down. Used by the thread that starts the context. */
final class TemporaryStore implements DisposableBean {
    private @Nullable Path folder;

    Path folder() {
        if (folder == null) {
            try {
                folder = Files.createTempDirectory("nats-broker");
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "Cannot create a temporary directory for the embedded broker; set nats.broker.jetstream.store-dir",
                        e);
            }
        }
        return folder;
    }

    /** The disk for a broker with these options. A configuration file or a customizer may have named another directory, which must be durable. */
    Disk diskFor(BrokerOptions options) {
        return folder != null && folder.equals(options.jetStream().storeDirectory())
                ? UnsyncedDisk.INSTANCE
                : Disk.system();
    }

    @Override
    public void destroy() throws IOException {
        FileSystemUtils.deleteRecursively(folder);
    }
}
