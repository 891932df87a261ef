package dev.natsbroker.broker.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** A server that runs on a configuration file and a clock that stands still, with its findings. */
final class CheckedServer implements AutoCloseable {
    static final Instant START = Instant.parse("2026-01-02T00:00:00Z");

    private final ManualClock clock = new ManualClock(START);
    private final Path file;
    private final NatsBroker broker;

    /** Reads its file as the standalone server does. */
    CheckedServer(Path file, String conf) {
        this(file, conf, true);
    }

    CheckedServer(Path file, String conf, boolean isStandalone) {
        this.file = file;
        write(file, conf);
        NatsBrokerBuilder builder =
                NatsBroker.builder().options(read(ConfigFiles.onDisk())).clock(clock);
        this.broker = (isStandalone ? builder.optionsReader(this::read) : builder).start();
    }

    private BrokerOptions read(ConfigFiles files) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return new ConfigLoader(files, name -> null, MappingCheck.NONE)
                .load(file.toString(), base)
                .options();
    }

    /** Gives the file the date of the server's clock. */
    void write(Path path, String text) {
        try {
            Files.setLastModifiedTime(Files.writeString(path, text), FileTime.from(clock.now()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void change(String conf) {
        write(file, conf);
    }

    void reload() {
        broker.reloadFrom(() -> read(ConfigFiles.onDisk()));
    }

    void reload(String conf) {
        change(conf);
        reload();
    }

    NatsBroker broker() {
        return broker;
    }

    ManualClock clock() {
        return clock;
    }

    void pass(Duration time) {
        LoopTurns.await(broker);
        clock.advance(time);
    }

    /** Sets the date, without running any timer. */
    void setDate(String date) {
        clock.setBy(Duration.between(clock.now(), Instant.parse(date)));
    }

    List<Finding> findings() {
        return new Findings(broker.view()).ofSystem();
    }

    /** Waits for exactly the findings that begin with these severities and titles, and returns them. */
    List<Finding> expect(String... titles) {
        return Await.success(() -> "the findings " + List.of(titles), () -> {
            List<Finding> found = findings();
            boolean matches = found.size() == titles.length
                    && IntStream.range(0, titles.length)
                            .allMatch(i -> (found.get(i).severity().label() + ": "
                                            + found.get(i).title())
                                    .startsWith(titles[i]));
            if (!matches) {
                throw new IllegalStateException(found.toString());
            }
            return found;
        });
    }

    Finding expectOne(String title, String remedy) {
        Finding finding = expect(title).get(0);
        assertThat(finding.remedy()).contains(remedy);
        return finding;
    }

    @Override
    public void close() {
        broker.close();
    }
}
