package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.disk.StartReport;
import java.time.Duration;
import java.util.Locale;

/** Figures as findings word them. */
final class Phrases {
    private Phrases() {}

    static String count(long count, String noun) {
        return number(count) + ' ' + noun + (count == 1 ? "" : "s");
    }

    static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    static String messages(long count) {
        return count(count, "message");
    }

    static String size(long bytes) {
        return StartReport.size(bytes);
    }

    /** Rounded down to a unit of which it has at least two. */
    static String time(Duration time) {
        if (time.toDays() >= 2) {
            return count(time.toDays(), "day");
        }
        if (time.toHours() >= 2) {
            return count(time.toHours(), "hour");
        }
        return time.toMinutes() >= 2 ? count(time.toMinutes(), "minute") : count(time.toSeconds(), "second");
    }
}
