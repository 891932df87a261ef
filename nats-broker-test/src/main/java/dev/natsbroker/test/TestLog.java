package dev.natsbroker.test;

import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.net.URI;

/**
 * The log of a broker for tests. One line says where it listens; what a server tells its operator otherwise is of level debug, since
 * test output is about the test. Warnings and errors stay.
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

    /** What a killed server complains of while its threads end is no news for the test. */
    void killed() {
        isKilled = true;
    }

    private Level lowered(Level level) {
        return level == Level.INFO || isKilled ? Level.DEBUG : level;
    }
}
