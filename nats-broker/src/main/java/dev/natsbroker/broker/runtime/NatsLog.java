package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.log.LogDestination;
import dev.natsbroker.broker.log.LogFile;
import dev.natsbroker.broker.log.LogLine;
import dev.natsbroker.broker.log.LogStream;
import dev.natsbroker.broker.log.Syslog;
import dev.natsbroker.broker.log.SyslogAddress;
import dev.natsbroker.broker.text.GoFileError;
import dev.natsbroker.broker.text.UrlSecrets;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * The log in nats-server's format: {@code [pid] 2006/01/02 15:04:05.000000 [INF] text} on standard error or in a file, or messages to a syslog
 * server. A line is written with one call, so that lines from different threads do not interleave, and it has left this process when the
 * method returns. A lock guards the destination. Thread-safe.
 *
 * <p>A destination that cannot be written is reported once on standard error; the server continues, and still attempts to write each later
 * line.
 */
public final class NatsLog implements ServerLog, AutoCloseable {
    /**
     * The format and destination of a log. The first configured destination is used, in this order: file, remote syslog, local syslog,
     * standard error.
     *
     * @param debug whether debug lines are written
     * @param trace whether trace lines are written
     * @param time whether lines have a timestamp; syslog messages always do
     * @param utc whether the time is UTC instead of local
     * @param file the log file
     * @param sizeLimitBytes the size beyond which the file is rotated; 0 for no limit
     * @param filesMax how many files are kept, the current one included; 0 for all
     * @param syslog whether the log goes to the syslog server of this machine
     * @param remoteSyslog a syslog server, as {@code udp://host:port}, {@code tcp://host:port} or {@code unix:///path}
     */
    public record Settings(
            boolean debug,
            boolean trace,
            boolean time,
            boolean utc,
            @Nullable Path file,
            long sizeLimitBytes,
            int filesMax,
            boolean syslog,
            @Nullable String remoteSyslog) {

        /** Whether the two settings are equal apart from their log levels. */
        private boolean writesLike(Settings other) {
            return equals(new Settings(
                    debug,
                    trace,
                    other.time,
                    other.utc,
                    other.file,
                    other.sizeLimitBytes,
                    other.filesMax,
                    other.syslog,
                    other.remoteSyslog));
        }
    }

    private final BrokerClock clock;
    private final OutputStream standardError;
    private final SyslogConnection.DatagramOpener datagrams;
    private final boolean colored;
    private final Object lock = new Object();
    private volatile Settings settings;
    private LogDestination destination;
    private boolean closed;
    private boolean failureReported;

    /**
     * Opens a log for this process.
     *
     * @param datagrams opens the socket of the local syslog server
     * @throws IOException if the destination cannot be opened; the message names the destination and the cause, and is suitable for operators
     */
    public static NatsLog open(Settings settings, BrokerClock clock, SyslogConnection.DatagramOpener datagrams)
            throws IOException {
        return new NatsLog(
                settings, clock, new FileOutputStream(FileDescriptor.err), datagrams, standardErrorIsTerminal());
    }

    /** Opens a log for this process that connects to a local syslog server by stream socket only. */
    public static NatsLog open(Settings settings, BrokerClock clock) throws IOException {
        return open(settings, clock, NatsLog::noDatagrams);
    }

    NatsLog(Settings settings, BrokerClock clock, OutputStream standardError) throws IOException {
        this(settings, clock, standardError, NatsLog::noDatagrams, false);
    }

    NatsLog(
            Settings settings,
            BrokerClock clock,
            OutputStream standardError,
            SyslogConnection.DatagramOpener datagrams,
            boolean colored)
            throws IOException {
        this.settings = settings;
        this.clock = clock;
        this.standardError = standardError;
        this.datagrams = datagrams;
        this.colored = colored;
        this.destination = open(settings);
    }

    /**
     * Checks that a log could be opened with these settings, without creating a file or connecting to a server.
     *
     * @throws IOException if it could not; the message gives the cause and is suitable for operators
     */
    public static void check(Settings wanted) throws IOException {
        Path file = wanted.file();
        if (file != null) {
            try {
                WritableFile.require(file);
            } catch (IOException e) {
                throw cannotOpen(file, e);
            }
        } else if (wanted.remoteSyslog() != null) {
            SyslogAddress.parse(wanted.remoteSyslog());
        }
    }

    private static IOException cannotOpen(Path file, IOException cause) {
        return new IOException("error opening file: " + GoFileError.describe("open", file, cause), cause);
    }

    private static SyslogConnection noDatagrams(Path socket) throws IOException {
        throw new IOException("no datagram sockets for " + socket);
    }

    /** nats-server writes colored labels to a terminal. */
    private static boolean standardErrorIsTerminal() {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException notKnown) {
            return false;
        }
    }

    private LogDestination open(Settings wanted) throws IOException {
        Path file = wanted.file();
        if (file != null) {
            try {
                return new LogFile(file, wanted.sizeLimitBytes(), wanted.filesMax(), line(wanted, false), clock::now);
            } catch (IOException e) {
                throw cannotOpen(file, e);
            }
        }
        String remote = wanted.remoteSyslog();
        if (remote != null) {
            return Syslog.remote(remote, clock::now, clock::nanoTime);
        }
        if (wanted.syslog()) {
            return Syslog.local(datagrams::open, clock::now, clock::nanoTime);
        }
        return new LogStream(standardError, line(wanted, colored));
    }

    private LogLine line(Settings wanted, boolean withColors) {
        ZoneId zone = wanted.utc() ? ZoneOffset.UTC : ZoneId.systemDefault();
        return new LogLine(clock::now, ProcessHandle.current().pid(), wanted.time() ? zone : null, withColors);
    }

    @Override
    public boolean isEnabled(Level level) {
        return switch (level) {
            case DEBUG -> settings.debug();
            case TRACE -> settings.trace();
            default -> true;
        };
    }

    @Override
    public void write(Level level, String text) {
        if (!isEnabled(level)) {
            return;
        }
        synchronized (lock) {
            try {
                if (!closed) {
                    destination.write(level.severity(), UrlSecrets.hide(text));
                }
            } catch (IOException | RuntimeException e) {
                reportOnce(e);
            }
        }
    }

    private void reportOnce(Exception failure) {
        if (failureReported) {
            return;
        }
        failureReported = true;
        try {
            LogLine line = line(settings, false);
            line.format(
                    Level.ERROR.severity(), "Unable to write the log (" + failure.getMessage() + "), lines are lost");
            standardError.write(line.bytes(), 0, line.length());
        } catch (IOException nowhereLeft) {
            failure.addSuppressed(nowhereLeft);
        }
    }

    /** Reopens the log file by name after it was moved away; keeps the old file if that fails. If the destination is not a file, logs that fact. */
    public void reopen() {
        if (settings.file() == null) {
            info("File log re-open ignored, not a file logger");
            return;
        }
        try {
            switchTo(settings);
            info("File log re-opened");
        } catch (IOException e) {
            error("File log re-open failed: " + e.getMessage());
        }
    }

    /**
     * Applies new settings on a reload.
     *
     * @throws IOException if the new destination cannot be opened; nothing is changed then
     */
    public void reconfigure(Settings newSettings) throws IOException {
        synchronized (lock) {
            if (newSettings.writesLike(settings)) {
                settings = newSettings;
            } else {
                switchTo(newSettings);
            }
        }
    }

    private void switchTo(Settings newSettings) throws IOException {
        synchronized (lock) {
            LogDestination before = destination;
            destination = open(newSettings);
            settings = newSettings;
            closed = false;
            failureReported = false;
            closeQuietly(before);
        }
    }

    /** Closes the destination; later lines are dropped. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            closeQuietly(destination);
        }
    }

    private void closeQuietly(LogDestination old) {
        try {
            old.close();
        } catch (IOException e) {
            reportOnce(e);
        }
    }
}
