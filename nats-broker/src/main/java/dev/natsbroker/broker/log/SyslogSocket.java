package dev.natsbroker.broker.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** A socket that is connected to a syslog server. Used under the log's lock. */
public interface SyslogSocket extends Closeable {
    /** Sends one message as a whole. */
    void send(byte[] message) throws IOException;

    /** Connects to a socket in the file system. */
    @FunctionalInterface
    interface Opener {
        SyslogSocket open(Path socket) throws IOException;
    }
}
