package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever stops the server by lame duck mode waits longer than that takes. */
class StopTimeoutsTest {

    @Test
    void shouldLetSystemdWaitForTheDefaultAndForTheSampleConfiguration() throws IOException {
        Duration timeout = secondsIn("src/assembly/files/nats-server.service", "TimeoutStopSec=(\\d+)");

        assertThat(timeout)
                .isGreaterThan(BrokerOptions.defaults().timing().lameDuckDuration())
                .isGreaterThan(lameDuckDurationOf("src/assembly/files/nats.conf"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"src/docker/nats-server.conf", "src/docker/flags.conf"})
    void shouldEndWithinTheDocumentedTimeoutInTheImage(String file) throws IOException {
        assertThat(secondsIn("../docs/installation.md", "docker stop -t (\\d+)"))
                .isGreaterThan(lameDuckDurationOf(file));
    }

    private static Duration lameDuckDurationOf(String file) {
        OptionsSource source = new OptionsSource(CommandLine.parse(new String[] {"-c", file}));
        return source.load(BrokerOptions.defaults()).options().timing().lameDuckDuration();
    }

    private static Duration secondsIn(String file, String pattern) throws IOException {
        Matcher seconds = Pattern.compile(pattern).matcher(Files.readString(Path.of(file)));
        assertThat(seconds.find()).as("%s in %s", pattern, file).isTrue();
        return Duration.ofSeconds(Long.parseLong(seconds.group(1)));
    }
}
