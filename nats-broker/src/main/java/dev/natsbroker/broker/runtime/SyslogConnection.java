package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.log.SyslogSocket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** An open connection to a syslog server. Used under the log's lock. */
public interface SyslogConnection extends SyslogSocket, Closeable {
    /** Sends one message as a whole. */
    @Override
    void send(byte[] message) throws IOException;

    /** Opens Unix domain datagram sockets. The JDK does not support them, so the implementation is outside this package. */
    @FunctionalInterface
    interface DatagramOpener {
        /**
         * Connects to the socket in the file system.
         *
         * @throws IOException if no server is listening, or if the platform does not support such sockets
         */
        SyslogConnection open(Path socket) throws IOException;
    }
}
