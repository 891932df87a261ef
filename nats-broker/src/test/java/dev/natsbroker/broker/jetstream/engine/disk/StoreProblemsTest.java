package dev.natsbroker.broker.jetstream.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.broker.BrokerStartException;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.ForwardingDisk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that cannot be used: the start fails with what is wrong, where, and what to do. */
class StoreProblemsTest {
    @TempDir
    private Path folder;

    private static BrokerOptions options(Path store) {
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(js -> js.enabled(true).storeDirectory(store))
                .build();
    }

    /** The system's disk, but making anything fails. */
    private static Disk refusing(String method, IOException failure) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (self, called, args) -> {
                    if (called.getName().equals(method)) {
                        throw failure;
                    }
                    try {
                        return called.invoke(Disk.system(), args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void requireRejection(Disk disk, Path store, String... parts) {
        assertThatThrownBy(() -> NatsBroker.builder()
                        .options(options(store))
                        .disk(disk)
                        .start()
                        .close())
                .isInstanceOf(BrokerStartException.class)
                .hasMessageContaining("JetStream")
                .hasMessageContainingAll(parts);
    }

    /** A wrapper that implements only what it must. */
    private static Disk withDefaults(Disk disk) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (self, called, args) -> called.isDefault()
                        ? InvocationHandler.invokeDefault(self, called, args)
                        : called.invoke(disk, args));
    }

    @Test
    void shouldRefuseASecondServerOnAWrappedDisk() throws IOException {
        for (Disk wrapped : List.of(new ForwardingDisk(Disk.system()) {}, withDefaults(Disk.system()))) {
            try (StoreRoot first = StoreRoot.open(wrapped, folder.resolve("jetstream"))) {
                requireRejection(wrapped, folder, first.path() + " is in use by another server");
            }
        }
    }

    @Test
    void shouldNotLockARealDirectoryForADiskInMemory() throws IOException {
        try (StoreRoot inMemory = StoreRoot.open(new SimulatedDisk(1), folder)) {
            assertThat(inMemory.path()).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"accounts", "accounts/a", "accounts/a/streams", "accounts/a/streams/s", "journal"})
    void shouldNotTakeADeniedDirectoryForAnEmptyOne(String name) throws IOException {
        Files.createDirectories(folder.resolve("jetstream/accounts/a/streams/s/msgs"));
        Files.createDirectories(folder.resolve("jetstream/journal/lane-0"));

        whileDenied(name, () -> requireRejection(Disk.system(), folder, "no permission to use"));
    }

    @Test
    void shouldStartBesideTheDeniedDirectoryOfAVolume() throws IOException {
        whileDenied(
                "lost+found",
                () -> NatsBroker.builder().options(options(folder)).start().close());

        assertThat(folder.resolve("jetstream/accounts")).isDirectory();
    }

    private void whileDenied(String name, Runnable check) throws IOException {
        Path denied = Files.createDirectories(folder.resolve("jetstream").resolve(name));
        try {
            assumeTrue(
                    denied.toFile().setExecutable(false, false) && !Files.exists(denied.resolve(".")),
                    "permissions apply to this user");
            check.run();
        } finally {
            denied.toFile().setExecutable(true);
        }
    }

    @Test
    void shouldSayThatTheStoreDirectoryIsAFile() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "x");

        requireRejection(
                Disk.system(),
                file,
                file.toString(),
                "Can't start JetStream: storage directory is not a directory",
                "store_dir");
        assertThat(file).hasContent("x");
    }

    @Test
    void shouldSayThatTheFolderInTheStoreDirectoryIsAFile() throws IOException {
        Path file = Files.writeString(folder.resolve("jetstream"), "x");

        requireRejection(
                Disk.system(),
                folder,
                file.toString(),
                "Can't start JetStream: storage directory is not a directory",
                "store_dir");
        assertThat(file).hasContent("x");
    }

    @Test
    void shouldSayWhoHasNoPermission() {
        Path denied = folder.resolve("jetstream/accounts");

        requireRejection(
                refusing("createDirectories", new AccessDeniedException(denied.toString())),
                folder,
                "no permission to use " + denied,
                "let the user " + System.getProperty("user.name") + " read and write there");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldGiveTheIdOfAUserWithoutAName() throws IOException {
        String name = System.setProperty("user.name", "?");
        try {
            assertThat(StoreProblems.explain(new AccessDeniedException("file"), folder))
                    .hasMessageContaining("let the user with the id " + Files.getAttribute(folder, "unix:uid"));
        } finally {
            System.setProperty("user.name", name);
        }
    }

    @Test
    void shouldSayThatTheFileSystemCanOnlyBeRead() {
        Path file = folder.resolve("jetstream/journal/lane-0/checkpoint.new");

        requireRejection(
                refusing("open", new FileSystemException(file.toString(), null, "Read-only file system")),
                folder,
                file + " is on a read-only file system",
                "mount it writable");
    }

    @Test
    void shouldSayWhatElseIsWrong() {
        requireRejection(
                refusing("syncDirectory", new FileSystemException(folder.toString(), null, "Input/output error")),
                folder,
                "Input/output error",
                "store_dir");
    }
}
