package dev.natsbroker.test;

import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.net.URI;

/**
 * The log of a test broker. One line reports the listen address; other informational messages are lowered to debug level to keep test output
 * focused. Warnings and errors are unchanged.
 */
final class TestLog implements ServerLog {
    private static final String PASSWORD_WARNING = "Plaintext passwords detected";

    private final ServerLog log;
    private volatile boolean hasGeneratedPasswords;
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
        boolean isIrrelevant = hasGeneratedPasswords && text.startsWith(PASSWORD_WARNING);
        log.write(isIrrelevant ? Level.DEBUG : lowered(level), text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return log.isEnabled(lowered(level));
    }

    /** The test has not set this broker's passwords, so it could do nothing about a warning of them. */
    void passwordsAreGenerated() {
        hasGeneratedPasswords = true;
    }

    /** Errors that a killed server logs while its threads terminate are irrelevant to the test. */
    void killed() {
        isKilled = true;
    }

    private Level lowered(Level level) {
        return level == Level.INFO || isKilled ? Level.DEBUG : level;
    }
}
