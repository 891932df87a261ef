package dev.natsbroker.broker.log;

import java.io.IOException;
import java.io.OutputStream;

/** Log lines on standard error. The stream is not closed: it belongs to the process. */
public final class LogStream implements LogDestination {
    private final OutputStream stream;
    private final LogLine line;

    public LogStream(OutputStream stream, LogLine line) {
        this.stream = stream;
        this.line = line;
    }

    @Override
    public void write(Severity level, String text) throws IOException {
        line.format(level, text);
        stream.write(line.bytes(), 0, line.length());
    }

    @Override
    public void close() {}
}
