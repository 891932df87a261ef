package dev.natsbroker.bench;

import java.io.IOException;

/** Something to measure on a server. */
interface Load {
    String name();

    /** The number of messages that count. */
    long counted();

    /** Runs once, and returns the wall-clock time in nanoseconds. */
    long run(int port, int webSocketPort) throws IOException;
}
