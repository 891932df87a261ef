package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.release.RecordedWork.isAtLeast;
import static dev.natsbroker.broker.release.StoreContents.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Stores that released servers have left, stopped or killed, open whole. {@link StoreRecorder} made them. */
@Tag("full")
class ReleasedStoresTest {
    private final List<NatsBroker> servers = new ArrayList<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private BrokerClock clock = BrokerClock.system();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        servers.forEach(NatsBroker::stop);
        servers.clear();
    }

    @ParameterizedTest
    @CsvSource({
        "0.2.0, SINGLE_STOPPED",
        "0.2.0, SINGLE_KILLED",
        "0.3.0, SINGLE_STOPPED",
        "0.3.0, SINGLE_INDEXED_KILLED",
        "0.3.0, SINGLE_ENCRYPTED_STOPPED"
    })
    void shouldOpenTheStoreOfASingleServer(String release, StoreKind kind) throws Exception {
        openAndContinue(release, kind);
    }

    @ParameterizedTest
    @CsvSource({
        "0.2.0, CLUSTER_STOPPED",
        "0.2.0, CLUSTER_KILLED",
        "0.3.0, CLUSTER_KILLED",
        "0.3.0, CLUSTER_ENCRYPTED_STOPPED"
    })
    void shouldOpenTheStoresOfACluster(String release, StoreKind kind) throws Exception {
        openAndContinue(release, kind);
    }

    static Stream<Arguments> recordedStores() {
        return Releases.since("0.4.0").stream()
                .flatMap(release -> StoreKind.recorded().stream().map(kind -> Arguments.of(release, kind)));
    }

    @ParameterizedTest
    @MethodSource("recordedStores")
    void shouldOpenEachStoreOfALaterRelease(String release, StoreKind kind) throws Exception {
        openAndContinue(release, kind);
    }

    static List<String> releasesThatDelay() {
        return Releases.since("0.7.0");
    }

    @ParameterizedTest
    @MethodSource("releasesThatDelay")
    void shouldDeliverADelayedMessageWhenItIsDue(String release) throws Exception {
        unzip(release + '/' + StoreKind.SINGLE_KILLED.fileName());
        clock = new ClockAhead(RecordedDelays.LONG_DELAY);

        try (StoreContents client = start(release, StoreKind.SINGLE_KILLED)) {
            new RecordedDelays(client).assertThatTheWaitingOneArrives();
        }
    }

    private void openAndContinue(String release, StoreKind kind) throws Exception {
        unzip(release + '/' + kind.fileName());
        if (isAtLeast("0.5.0", release)) {
            RecordedBlobs.assertThatEachServerHasBlobFiles(folder, kind);
        }
        List<String> changed;
        try (StoreContents client = start(release, kind)) {
            assertThat(client.describe()).isEqualTo(Files.readAllLines(folder.resolve(StoreRecorder.CONTENTS)));
            new RecordedWork(client, servers.get(0).mqttPort(), folder).assertThatItContinues(release, kind);
            changed = client.describe();
        }
        errors.removeIf(line -> line.contains(RecordedUserSessions.EXPECTED_ERROR));
        assertThat(errors).isEmpty();

        stop();

        try (StoreContents client = start(release, kind)) {
            assertThat(client.describe()).isEqualTo(changed);
        }
    }

    private StoreContents start(String release, StoreKind kind) throws Exception {
        int count = kind.servers();
        for (int i = 1; i <= count; i++) {
            List<String> routes = servers.stream()
                    .map(server -> String.valueOf(server.clusterUri()))
                    .toList();
            String text = StoreContents.configuration(kind, "S" + i, folder.resolve("S" + i), routes)
                    + (isAtLeast("0.4.0", release) ? RecordedUserSessions.USERS : "");
            BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                    .loadText(text, BrokerOptions.defaults())
                    .options();
            servers.add(NatsBroker.builder()
                    .options(options)
                    .clock(clock)
                    .log(new Errors())
                    .start());
        }
        for (NatsBroker server : servers) {
            eventually(() -> requireHealthy(server, count));
        }
        return StoreContents.at(servers.get(0).clientUri().toString());
    }

    private static NatsBroker requireHealthy(NatsBroker server, int count) throws IOException {
        List<String> problems = JetStreamProblems.describe(server.view().jetStream());
        int routes = count == 1 ? 0 : server.view().servers().routes(false).size();
        if (!problems.isEmpty()
                || routes != (count - 1) * (server.options().cluster().poolSize() + 1)) {
            throw new IOException(
                    server.view().serverName() + " has " + routes + " routes and the problems " + problems);
        }
        return server;
    }

    private void unzip(String resource) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(resource), resource))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }

    private record ClockAhead(Duration lead) implements BrokerClock {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Instant now() {
            return Instant.now().plus(lead);
        }
    }

    /** Keeps errors, and the warnings of a replica that gives up its log: a copy from the others would hide that. */
    private final class Errors implements ServerLog {
        @Override
        public boolean isEnabled(Level level) {
            return level == Level.WARN || level == Level.ERROR || level == Level.FATAL;
        }

        @Override
        public void write(Level level, String line) {
            if (isEnabled(level)
                    && (level != Level.WARN
                            || line.matches(
                                    ".*(damaged|is rebuilt|cannot trust|old copy|has failed|waits for the checkpoint|replica lacks).*"))) {
                errors.add(line);
            }
        }
    }
}
