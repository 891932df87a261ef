package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.PrivateFiles;
import dev.natsbroker.broker.disk.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The store directory of a server that configures none: {@code nats}, {@code nats-2} and so on in the system's temporary directory. Each holds
 * a file with the address of its server, by which the next start finds it again, and is locked while the server runs.
 */
final class DefaultStore implements AutoCloseable {
    private static final String OWNER = "server";
    private static final int MOST = 1_000;

    private final @Nullable Path directory;
    private final @Nullable StoreLock lock;

    private DefaultStore(@Nullable Path directory, @Nullable StoreLock lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /**
     * Claims a directory if the options configure none, and does nothing otherwise.
     *
     * @throws IOException if none is available
     */
    static DefaultStore of(BrokerOptions options, Disk disk) throws IOException {
        if (options.jetStream().storeDirectory() != null || disk != Disk.system()) {
            return new DefaultStore(null, null);
        }
        Path first = Objects.requireNonNull(options.jetStream().dataDirectory().getParent());
        return claim(first, nameOf(options));
    }

    /** The name that identifies a server across restarts. Unnamed servers on a random port are interchangeable. */
    private static String nameOf(BrokerOptions options) {
        ListenOptions listen = options.listen();
        String name = options.identity().serverName();
        return listen.port() > 0 ? listen.host() + ":" + listen.port() : Objects.requireNonNullElse(name, "any port");
    }

    /**
     * Claims the directory that the server used last time, or an unowned one.
     *
     * @param first the first of the directories
     * @throws IOException if none is available
     */
    static DefaultStore claim(Path first, String server) throws IOException {
        for (String wanted : new String[] {server, ""}) {
            for (int number = 1; number <= MOST; number++) {
                Path directory = number == 1 ? first : first.resolveSibling(first.getFileName() + "-" + number);
                if (wanted.equals(server) && !Files.exists(directory)) {
                    break; // no further directories exist from earlier runs
                }
                DefaultStore claimed = tryClaim(directory, wanted, server);
                if (claimed != null) {
                    return claimed;
                }
            }
        }
        throw new IOException(
                "All of " + first + " to " + first + "-" + MOST + " belong to other servers: name a store_dir");
    }

    /** Claims the directory if its file holds {@code wanted}; null if it does not, or may not be used. */
    private static @Nullable DefaultStore tryClaim(Path directory, String wanted, String server) {
        try {
            if (!ownerOf(directory).equals(wanted)) {
                return null; // not locked, because its owner may be locking it right now
            }
            PrivateFiles.createDirectories(directory);
            StoreLock lock = StoreLock.take(directory);
            DefaultStore claimed = null;
            try {
                if (ownerOf(directory).equals(wanted)) {
                    Files.writeString(directory.resolve(OWNER), server);
                    claimed = new DefaultStore(directory, lock);
                }
                return claimed;
            } finally {
                if (claimed == null) {
                    lock.close();
                }
            }
        } catch (IOException e) {
            return null; // in use, or another user's
        }
    }

    private static String ownerOf(Path directory) throws IOException {
        Path owner = directory.resolve(OWNER);
        return Files.exists(owner) ? Files.readString(owner) : "";
    }

    /** The options with this directory, if there is one. */
    JetStreamOptions in(JetStreamOptions options) {
        return directory == null
                ? options
                : options.toBuilder().storeDirectory(directory).build();
    }

    /** Releases the directory for the next server with the same name. */
    @Override
    public void close() {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
