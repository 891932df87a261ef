package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.PrivateFiles;
import dev.natsbroker.broker.disk.StoreLock;
import dev.natsbroker.broker.jetstream.engine.disk.StoreHome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The store directory of a server that configures none: {@code nats}, {@code nats-2} and so on in the system's temporary directory. Each holds
 * the address and the name of its owner, by which the next start finds it again, and is locked while a server runs. A server without a name
 * cannot be recognized on another port, so it may use the first directory as a guest, as nats-server would.
 */
final class DefaultStore implements AutoCloseable {
    private static final String ADDRESS = "server";
    private static final String NAME = "server-name";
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
        return claim(first, options);
    }

    /**
     * Claims the server's own directory, or else {@code first} as a guest, or else an unowned one.
     *
     * @throws IOException if another server uses its own, or none is available
     */
    static DefaultStore claim(Path first, BrokerOptions options) throws IOException {
        int port = options.listen().port();
        String name = Objects.requireNonNullElse(options.identity().serverName(), "");
        // Without a fixed port, the name stands for the address.
        Owner self =
                new Owner(port > 0 ? options.listen().host() + ":" + port : name.isEmpty() ? "any port" : name, name);
        List<Path> all = IntStream.rangeClosed(1, MOST)
                .mapToObj(number -> number == 1 ? first : first.resolveSibling(first.getFileName() + "-" + number))
                .toList();
        List<Path> existing = all.stream().filter(Files::exists).toList();
        // The store of a cluster's member suits no other server, and no other store suits a member.
        boolean mayBeGuest = port > 0 && name.isEmpty() && !options.hasJetStreamCluster() && !isOfMember(first);
        List<Rule> rules = List.of(
                new Rule(existing, owner -> owner.isAt(self.address) && owner.mayBeNamed(name), self, port > 0),
                new Rule(
                        existing,
                        owner -> owner.isAt(ListenOptions.DEFAULT_HOST + ":" + port) && owner.mayBeNamed(name),
                        self,
                        true),
                new Rule(existing, owner -> !name.isEmpty() && name.equals(owner.name), self, false),
                new Rule(existing, owner -> owner.isAt(self.address), self, port > 0),
                new Rule(List.of(first), owner -> mayBeGuest && !owner.isAt("") && owner.mayBeNamed(""), null, false),
                new Rule(all, owner -> owner.isAt(""), self, false));
        for (Rule rule : rules) {
            for (Path directory : rule.directories) {
                StoreLock lock = rule.claim(directory);
                if (lock != null) {
                    return new DefaultStore(directory, lock);
                }
            }
        }
        throw new IOException(
                "All of " + first + " to " + first + "-" + MOST + " belong to other servers: name a store_dir");
    }

    private static boolean isOfMember(Path directory) {
        Path data = JetStreamOptions.builder().storeDirectory(directory).build().dataDirectory();
        try {
            return Files.exists(
                    StoreHome.in(Disk.system(), data).resolve("cluster").resolve("identity"));
        } catch (IOException e) {
            return true; // another user's, and no more usable
        }
    }

    /**
     * Directories that a server may use.
     *
     * @param next the owner from then on; null for a guest
     * @param isCertain whether they are the server's own, so that it must not start empty while one is in use
     */
    private record Rule(
            List<Path> directories,
            Predicate<Owner> suits,
            @Nullable Owner next,
            boolean isCertain) {
        /** Null if the directory does not suit, or may not be used. */
        @Nullable
        StoreLock claim(Path directory) throws IOException {
            StoreLock lock = null;
            try {
                if (suits.test(Owner.of(directory))) { // before the lock, because its owner may be locking it right now
                    PrivateFiles.createDirectories(directory);
                    lock = StoreLock.take(directory);
                    if (suits.test(Owner.of(directory))) {
                        if (next != null) {
                            Files.writeString(directory.resolve(ADDRESS), next.address);
                            Files.writeString(directory.resolve(NAME), Objects.requireNonNull(next.name));
                        }
                        return lock;
                    }
                }
            } catch (IOException e) {
                if (isCertain && e instanceof StoreLock.InUseException) {
                    throw e;
                }
            }
            if (lock != null) {
                lock.close();
            }
            return null;
        }
    }

    /**
     * @param address empty if the directory has no owner
     * @param name empty if the owner has none; null if the directory does not record it
     */
    private record Owner(String address, @Nullable String name) {
        static Owner of(Path directory) throws IOException {
            return new Owner(
                    Objects.requireNonNullElse(textOf(directory.resolve(ADDRESS)), ""),
                    textOf(directory.resolve(NAME)));
        }

        private static @Nullable String textOf(Path file) throws IOException {
            return Files.exists(file) ? Files.readString(file) : null;
        }

        boolean isAt(String other) {
            return address.equals(other);
        }

        boolean mayBeNamed(String other) {
            return name == null || name.equals(other);
        }
    }

    /** The options with this directory, if there is one. */
    JetStreamOptions in(JetStreamOptions options) {
        return directory == null
                ? options
                : options.toBuilder().storeDirectory(directory).build();
    }

    /** Releases the directory for the next start. */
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
