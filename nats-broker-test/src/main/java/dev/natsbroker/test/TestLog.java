package dev.natsbroker.test;

import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.net.URI;

/**
 * The log of a test broker. One line reports the listen address; other informational messages are lowered to debug level to keep test output
 * focused. Warnings and errors are unchanged.
 */
final class TestLog implements ServerLog {
    private final ServerLog log;
    private volatile boolean isKilled;

    TestLog() {
        this(new Slf4jLog());
    }

    TestLog(ServerLog log) {
        this.log = log;
    }

    void started(URI clientUri) {
        log.info("NATS broker for tests listens on " + clientUri);
    }

    @Override
    public void write(Level level, String text) {
        log.write(lowered(level), text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return log.isEnabled(lowered(level));
    }

    /** Errors that a killed server logs while its threads terminate are irrelevant to the test. */
    void killed() {
        isKilled = true;
    }

    private Level lowered(Level level) {
        return level == Level.INFO || isKilled ? Level.DEBUG : level;
    }
}
