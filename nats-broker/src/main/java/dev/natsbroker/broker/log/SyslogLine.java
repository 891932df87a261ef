package dev.natsbroker.broker.log;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Builds messages for syslog in the two formats of Go's {@code log/syslog}: for a remote server {@code <5>2006-01-02T15:04:05Z host tag[pid]:
 * text}, for the local one {@code <29>Jan  2 15:04:05 tag[pid]: text}. Not thread-safe.
 */
final class SyslogLine {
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
