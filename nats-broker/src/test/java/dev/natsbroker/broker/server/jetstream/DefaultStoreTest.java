package dev.natsbroker.broker.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that name no store directory get one each, and the same again at their next start. */
class DefaultStoreTest {
    @TempDir
    private Path folder;

    private Path first = Path.of("");

    @BeforeEach
    void chooseFirst() {
        first = folder.resolve("nats");
    }

    private static Path directoryOf(DefaultStore store) {
        return store.in(JetStreamOptions.defaults()).dataDirectory().getParent();
    }

    private static BrokerOptions at(int port) {
        return BrokerOptions.builder().host("h").port(port).build();
    }

    private static BrokerOptions named(String name, int port) {
        return at(port).toBuilder().serverName(name).build();
    }

    private static BrokerOptions member(String name, int port) {
        return named(name, port).toBuilder()
                .jetStream(js -> js.enabled(true))
                .cluster(cluster -> cluster.port(-1))
                .build();
    }

    /** A directory that records only its server's address. */
    private Path recorded(String name, String address) throws IOException {
        Path directory = Files.createDirectories(folder.resolve(name));
        Files.writeString(directory.resolve("server"), address);
        return directory;
    }

    private Path start(BrokerOptions server) throws IOException {
        try (DefaultStore store = DefaultStore.claim(first, server)) {
            return directoryOf(store);
        }
    }

    @Test
    void shouldGiveEachServerItsOwn() throws IOException {
        try (DefaultStore a = DefaultStore.claim(first, at(1));
                DefaultStore b = DefaultStore.claim(first, at(2))) {
            assertThat(directoryOf(a)).isEqualTo(first);
            assertThat(directoryOf(b)).isEqualTo(folder.resolve("nats-2"));
        }

        // in another order, and one at a time
        assertThat(start(at(2))).isEqualTo(folder.resolve("nats-2"));
        assertThat(start(at(1))).isEqualTo(first);
    }

    @Test
    void shouldFindItsStoreOnAnotherPort() throws IOException {
        assertThat(start(at(1))).isEqualTo(first);
        assertThat(start(at(2))).isEqualTo(first);
    }

    @Test
    void shouldKeepTheDefaultStoreForItsCreator() throws IOException {
        start(at(1));

        try (DefaultStore guest = DefaultStore.claim(first, at(2))) {
            assertThat(directoryOf(guest)).isEqualTo(first);
            assertThatIOException()
                    .isThrownBy(() -> start(at(1)))
                    .withMessageContainingAll(first.toString(), "in use", "store_dir");
        }

        try (DefaultStore creator = DefaultStore.claim(first, at(1))) {
            assertThat(directoryOf(creator)).isEqualTo(first);
            assertThat(start(at(2))).isEqualTo(folder.resolve("nats-2"));
            assertThat(start(at(3))).isEqualTo(folder.resolve("nats-3"));
        }
    }

    @Test
    void shouldUseNoStoreOfAnotherServerOnARandomPort() throws IOException {
        start(at(1));

        assertThat(start(at(0))).isEqualTo(folder.resolve("nats-2"));
        assertThat(start(at(-1))).isEqualTo(folder.resolve("nats-2"));
    }

    @Test
    void shouldKeepTheStoresOfNamedServersApart() throws IOException {
        Path ofA = start(member("a", 1));
        Path ofB = start(named("b", 2));

        assertThat(ofB).isNotEqualTo(ofA);
        assertThat(start(at(3))).isNotIn(ofA, ofB);
        assertThat(start(named("b", 1))).isEqualTo(ofB);
        assertThat(start(member("a", 4))).isEqualTo(ofA);
        assertThat(start(named("renamed", 1))).isEqualTo(ofB);
    }

    @Test
    void shouldOpenDirectoriesThatRecordNoName() throws IOException {
        Path ofMember = recorded("nats", "h:1");
        Files.createFile(
                Files.createDirectories(ofMember.resolve("jetstream/cluster")).resolve("identity"));
        Path ofSingle = recorded("nats-3", "h:2");

        assertThat(start(member("new", 3))).isEqualTo(folder.resolve("nats-2"));
        assertThat(start(named("other", 5))).isNotEqualTo(ofSingle);
        assertThat(start(at(4))).isNotIn(ofMember, ofSingle);
        assertThat(start(at(2))).isEqualTo(ofSingle);
        assertThat(start(member("old", 1))).isEqualTo(ofMember);
    }

    @Test
    void shouldFindItsStoreWhenItNoLongerListensOnAllInterfaces() throws IOException {
        recorded("nats", "0.0.0.0:1");
        Path second = recorded("nats-2", "0.0.0.0:2");

        assertThat(start(at(2))).isEqualTo(second);
    }

    @Test
    void shouldShareNoneAmongServersOfTheSameName() throws IOException {
        try (DefaultStore a = DefaultStore.claim(first, at(0));
                DefaultStore b = DefaultStore.claim(first, at(0))) {
            assertThat(directoryOf(a)).isNotEqualTo(directoryOf(b));
        }
        assertThat(start(at(0))).isEqualTo(first);
    }

    @Test
    void shouldTakeTheStoreOfAnEarlierVersion() throws IOException {
        Files.createDirectories(first.resolve("jetstream/accounts"));

        assertThat(start(at(2))).isEqualTo(first);
    }

    @Test
    void shouldLeaveConfiguredDirectoriesAlone() throws IOException {
        BrokerOptions options = BrokerOptions.builder()
                .jetStream(js -> js.enabled(true).storeDirectory(first))
                .build();

        try (DefaultStore store = DefaultStore.of(options, Disk.system())) {
            assertThat(store.in(options.jetStream())).isEqualTo(options.jetStream());
            assertThat(first).doesNotExist();
        }
    }
}
