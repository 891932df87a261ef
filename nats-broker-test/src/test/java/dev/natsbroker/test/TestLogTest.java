package dev.natsbroker.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class TestLogTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final TestLog log = new TestLog(new ServerLog() {
        @Override
        public void write(Level level, String text) {
            if (isEnabled(level)) {
                lines.add(level.label() + " " + text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.DEBUG && level != Level.TRACE;
        }
    });

    @Test
    void shouldSayInOneLineWhereABrokerListens() {
        // when
        NatsBroker broker = NatsBroker.builder()
                .log(log)
                .disk(new MemoryDisk())
                .options(EmbeddedSettings.DEFAULT.options())
                .start();
        log.started(broker.clientUri());
        broker.stop();

        // then
        assertThat(lines).containsExactly("INF NATS broker for tests listens on " + broker.clientUri());
    }

    @Test
    void shouldKeepWarnings() {
        log.warn("careful");
        log.info("by the way");

        assertThat(lines).containsExactly("WRN careful");
    }

    @Test
    void shouldWarnOnlyOfPasswordsThatTheTestHasSet() {
        List<String> warnings = EmbeddedSettings.read(
                        "authorization { user: a, password: b }", EmbeddedSettings.DEFAULT.options())
                .warnings();

        warnings.forEach(log::warn);
        log.passwordsAreGenerated();
        warnings.forEach(log::warn);
        log.warn("careful");

        assertThat(lines).containsExactly("WRN Plaintext passwords detected, use nkeys or bcrypt", "WRN careful");
    }
}
