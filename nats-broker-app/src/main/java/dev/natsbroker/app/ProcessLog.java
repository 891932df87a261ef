package dev.natsbroker.app;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.NatsLog;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.UnixDatagram;
import java.io.IOException;

/** The log of the process, which signals can change. Thread-safe. */
interface ProcessLog extends ServerLog {
    /** Applies the logging options of a reload. */
    void reconfigure(NatsLog.Settings settings) throws IOException;

    /** Opens the log file again, after it was moved away. */
    void reopen();

    /**
     * Opens the log of nats-server.
     *
     * @throws UnusableOptionsException if its destination cannot be opened
     */
    static ProcessLog open(NatsLog.Settings settings) {
        try {
            return new Plain(NatsLog.open(settings, BrokerClock.system(), UnixDatagram::open));
        } catch (IOException e) {
            throw new UnusableOptionsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The log of a server without Spring properties. */
    record Plain(NatsLog log) implements ProcessLog {
        @Override
        public void write(Level level, String text) {
            log.write(level, text);
        }

        @Override
        public boolean isEnabled(Level level) {
            return log.isEnabled(level);
        }

        @Override
        public void reconfigure(NatsLog.Settings settings) throws IOException {
            log.reconfigure(settings);
        }

        @Override
        public void reopen() {
            log.reopen();
        }
    }
}
