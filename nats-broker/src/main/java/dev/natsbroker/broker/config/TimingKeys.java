package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.ConfigScalars;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The options for the intervals and timeouts of client connections. */
public final class TimingKeys {

    static final OptionBlock TOP = new OptionBlock();

    public static final Option<Duration> PING_INTERVAL = TOP.duration(Duration.ofMinutes(2), "ping_interval")
            .zeroIsDefault()
            .property("ping.interval")
            .reloads()
            .doc("interval between the server's PINGs");
    public static final Option<Integer> PING_MAX = TOP.number(2, "ping_max")
            .zeroIsDefault()
            .property("ping.max")
            .reloads()
            .doc("unanswered PINGs before a connection is stale");
    public static final Option<Duration> WRITE_DEADLINE = TOP.duration(Duration.ofSeconds(10), "write_deadline")
            .zeroIsDefault()
            .reloads()
            .doc("timeout of a write");
    public static final Option<WriteTimeoutPolicy> WRITE_TIMEOUT = TOP.option(
                    ListenerKeys.WRITE_TIMEOUT, WriteTimeoutPolicy.DEFAULT, "write_timeout")
            .fixed("WriteTimeout", TimingKeys::shownPolicy)
            .doc("action when the write deadline passes: `close`, `retry`, or `default`, which closes clients");
    public static final Option<Duration> LAME_DUCK_DURATION = TOP.option(
                    OptionType.DURATION.inFile(TimingKeys::lameDuckDuration),
                    Duration.ofMinutes(2),
                    "lame_duck_duration")
            .property("lame-duck.duration")
            .fixed("LameDuckDuration")
            .doc("period over which lame duck mode closes the clients; at least 30 s in a file");
    public static final Option<Duration> LAME_DUCK_GRACE_PERIOD = TOP.option(
                    OptionType.DURATION.inFile(TimingKeys::gracePeriod),
                    Duration.ofSeconds(10),
                    "lame_duck_grace_period")
            .property("lame-duck.grace-period")
            .fixed("LameDuckGracePeriod")
            .doc("delay before lame duck mode closes the first client; less than its duration");

    private TimingKeys() {}

    private static String shownPolicy(OptionValues values) {
        WriteTimeoutPolicy policy = values.get(WRITE_TIMEOUT);
        return policy == WriteTimeoutPolicy.DEFAULT ? "" : policy.text();
    }

    private static Duration lameDuckDuration(ConfigEntry entry) {
        Duration duration =
                ConfigScalars.parseDuration(entry.value(), entry.string(), "error parsing lame_duck_duration: ");
        if (duration.compareTo(Duration.ofSeconds(30)) < 0) {
            throw entry.error(
                    "invalid lame_duck_duration of " + GoFormat.duration(duration) + ", minimum is 30 seconds");
        }
        return duration;
    }

    private static @Nullable Duration gracePeriod(ConfigEntry entry) {
        Duration period =
                ConfigScalars.parseDuration(entry.value(), entry.string(), "error parsing lame_duck_grace_period: ");
        if (period.isNegative()) {
            throw entry.error("invalid lame_duck_grace_period, needs to be positive");
        }
        return period.isZero() ? null : period;
    }
}
