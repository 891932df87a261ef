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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The store directory of a server that configures none: {@code nats}, {@code nats-2} and so on in the system's temporary directory. Each holds
 * the address and the name of its server, by which the next start finds it again, and is locked while the server runs. Servers without a
 * name cannot be told apart once they change their port, so such a server takes the first of their directories that is free.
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

    /** Without a fixed port, the name stands for the address. */
    private static String addressOf(BrokerOptions options) {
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
    static DefaultStore claim(Path first, BrokerOptions options) throws IOException {
        Owner self = new Owner(
                addressOf(options),
                Objects.requireNonNullElse(options.identity().serverName(), ""));
        List<Path> all = IntStream.rangeClosed(1, MOST)
                .mapToObj(number -> number == 1 ? first : first.resolveSibling(first.getFileName() + "-" + number))
                .toList();
        List<Path> existing = all.stream().filter(Files::exists).toList();
        for (Rule rule : rulesOf(self, options)) {
            DefaultStore claimed = claimAny(existing, rule, self);
            if (claimed != null) {
                return claimed;
            }
        }
        DefaultStore unowned =
                claimAny(all, (directory, owner) -> owner.address().isEmpty(), self);
        if (unowned == null) {
            throw new IOException(
                    "All of " + first + " to " + first + "-" + MOST + " belong to other servers: name a store_dir");
        }
        return unowned;
    }

    /** The directories that may be the server's, the most certain first. */
    private static List<Rule> rulesOf(Owner self, BrokerOptions options) {
        String onAllInterfaces =
                ListenOptions.DEFAULT_HOST + ":" + options.listen().port();
        boolean isNamed = options.identity().serverName() != null;
        return List.of(
                (directory, owner) -> owner.address().equals(self.address()) && owner.mayBeNamedLike(self),
                (directory, owner) -> owner.address().equals(onAllInterfaces) && owner.mayBeNamedLike(self),
                (directory, owner) -> isNamed && Objects.equals(owner.name(), self.name()),
                (directory, owner) -> owner.address().equals(self.address()),
                // The store of a cluster's member suits no other server, and no other store suits a member.
                (directory, owner) -> !isNamed
                        && owner.mayBeNamedLike(self)
                        && !options.hasJetStreamCluster()
                        && !isOfMember(directory));
    }

    private static boolean isOfMember(Path directory) throws IOException {
        Path data = JetStreamOptions.builder().storeDirectory(directory).build().dataDirectory();
        return Files.exists(StoreHome.in(Disk.system(), data).resolve("cluster").resolve("identity"));
    }

    private static @Nullable DefaultStore claimAny(List<Path> directories, Rule rule, Owner self) {
        for (Path directory : directories) {
            DefaultStore claimed = tryClaim(directory, rule, self);
            if (claimed != null) {
                return claimed;
            }
        }
        return null;
    }

    /** Claims the directory if the rule holds; null if it does not, or if the directory may not be used. */
    private static @Nullable DefaultStore tryClaim(Path directory, Rule rule, Owner self) {
        try {
            if (!rule.holds(directory, Owner.of(directory))) {
                return null; // not locked, because its owner may be locking it right now
            }
            PrivateFiles.createDirectories(directory);
            StoreLock lock = StoreLock.take(directory);
            DefaultStore claimed = null;
            try {
                if (rule.holds(directory, Owner.of(directory))) {
                    Files.writeString(directory.resolve(ADDRESS), self.address());
                    Files.writeString(directory.resolve(NAME), Objects.requireNonNull(self.name()));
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

    private interface Rule {
        boolean holds(Path directory, Owner owner) throws IOException;
    }

    /**
     * The server that has used a directory last.
     *
     * @param address empty if there was none
     * @param name empty if it had none; null if the directory does not record it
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

        boolean mayBeNamedLike(Owner other) {
            return name == null || name.equals(other.name);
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
