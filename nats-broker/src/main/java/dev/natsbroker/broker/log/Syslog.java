package dev.natsbroker.broker.log;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends log lines to a syslog server. A broken connection is reopened on the next line. While that fails, lines are dropped, and reconnects
 * are attempted at most every few seconds, so that logging does not block the broker.
 */
public final class Syslog implements LogDestination {
    private static final String TAG = "nats-server[" + ProcessHandle.current().pid() + "]";
    private static final List<Path> LOCAL_SOCKETS =
            List.of(Path.of("/dev/log"), Path.of("/var/run/syslog"), Path.of("/var/run/log"));
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanoTime;
    private final SyslogLine line;
    private final Opener opener;
    private @Nullable SyslogSocket connection;
    private long lastAttemptNanos;

    /** Opens or reopens a connection. */
    @FunctionalInterface
    private interface Opener {
        SyslogSocket open() throws IOException;
    }

    private Syslog(LongSupplier nanoTime, SyslogLine line, Opener opener) throws IOException {
        this.nanoTime = nanoTime;
        this.line = line;
        this.opener = opener;
        this.connection = opener.open();
    }

    /** The syslog server at {@code udp://host:port}, {@code tcp://host:port} or {@code unix:///path}. */
    public static Syslog remote(String url, InstantSource clock, LongSupplier nanoTime) throws IOException {
        SyslogAddress address = SyslogAddress.parse(url);
        return new Syslog(nanoTime, new SyslogLine(clock, hostName(), TAG), () -> open(address));
    }

    private static SyslogSocket open(SyslogAddress address) throws IOException {
        try {
            return SyslogConnections.open(address);
        } catch (IOException e) {
            String verb = e instanceof ConnectException ? ": connect: " : ": ";
            throw new IOException("error connecting to syslog: \"dial " + address + verb + e.getMessage() + "\"", e);
        }
    }

    /** The syslog server of this machine. */
    public static Syslog local(SyslogSocket.Opener datagrams, InstantSource clock, LongSupplier nanoTime)
            throws IOException {
        return local(LOCAL_SOCKETS, datagrams, clock, nanoTime);
    }

    /** The local syslog server at the first of {@code sockets} that accepts a connection. */
    public static Syslog local(
            List<Path> sockets, SyslogSocket.Opener datagrams, InstantSource clock, LongSupplier nanoTime)
            throws IOException {
        return new Syslog(nanoTime, new SyslogLine(clock, null, TAG), () -> openLocal(sockets, datagrams));
    }

    private static SyslogSocket openLocal(List<Path> sockets, SyslogSocket.Opener datagrams) throws IOException {
        IOException failure = new IOException(
                "error connecting to syslog: no syslog server is listening at " + sockets + " on this machine");
        for (Path socket : sockets) {
            try {
                return datagrams.open(socket);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
            try {
                return SyslogConnections.unixStream(socket);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /** The kernel's host name, because Java's host name lookup would query DNS. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException noSuchFile) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (IOException unknown) {
                return "localhost";
            }
        }
    }

    @Override
    public void write(Severity level, String text) throws IOException {
        byte[] message = line.format(level, text);
        SyslogSocket current = connection;
        if (current != null) {
            try {
                current.send(message);
                return;
            } catch (IOException broken) {
                close();
            }
        } else if (nanoTime.getAsLong() - lastAttemptNanos < RETRY_NANOS) {
            throw new IOException("no connection to syslog");
        }
        lastAttemptNanos = nanoTime.getAsLong();
        SyslogSocket again = opener.open();
        connection = again;
        again.send(message);
    }

    @Override
    public void close() throws IOException {
        SyslogSocket current = connection;
        connection = null;
        if (current != null) {
            current.close();
        }
    }

    /**
     * Builds messages for syslog in the two formats of Go's {@code log/syslog}: for a remote server {@code <5>2006-01-02T15:04:05Z host tag[pid]:
     * text}, for the local one {@code <29>Jan  2 15:04:05 tag[pid]: text}. Not thread-safe.
     */
    private static final class SyslogLine {
        private static final DateTimeFormatter REMOTE =
                DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);
        private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ENGLISH);
        /** The facility {@code daemon}; nats-server sends none to a remote server. */
        private static final int DAEMON = 3 << 3;

        private final InstantSource clock;
        private final ZoneId zone = ZoneId.systemDefault();
        private final @Nullable String host;
        private final String tag;
        private long second = Long.MIN_VALUE;
        private String secondText = "";

        /**
         * Messages of a process.
         *
         * @param host this machine's name for a remote syslog server; null for the local one
         * @param tag the name and ID of the process
         */
        SyslogLine(InstantSource clock, @Nullable String host, String tag) {
            this.clock = clock;
            this.host = host;
            this.tag = tag;
        }

        byte[] format(Severity level, String text) {
            int priority = (host == null ? DAEMON : 0) + level.syslogNumber();
            String message =
                    "<" + priority + ">" + time() + (host == null ? " " : " " + host + " ") + tag + ": " + text + "\n";
            return message.getBytes(StandardCharsets.UTF_8);
        }

        private String time() {
            Instant now = clock.instant();
            if (now.getEpochSecond() != second) {
                second = now.getEpochSecond();
                secondText = (host == null ? LOCAL : REMOTE).format(now.atZone(zone));
            }
            return secondText;
        }
    }
}
