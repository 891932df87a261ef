package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.PropertyForm;
import java.time.Duration;

/** The options for the limits of the server, a connection and a message. */
public final class LimitKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final int TOKENS_MAX = 255;
    private static final int CONNECT_LINE_WITH_TOKENS = 64 << 10;
    private static final Duration READ_PAUSE_MAX = Duration.ofMillis(10);
    private static final OptionType<Integer> INT_SIZE =
            OptionType.of(Integer.class, PropertyForm.SIZE, entry -> between(0, Integer.MAX_VALUE, entry));

    public static final Option<Integer> MAX_CONNECTIONS = TOP.number(65_536, "max_connections", "max_conn")
            .zeroIs(-1)
            .reloads()
            .doc(
                    "maximum client connections; **0 or less rejects all**. A reload closes the connections above the limit");
    public static final Option<Integer> MAX_CONTROL_LINE = TOP.option(INT_SIZE, 4_096, "max_control_line")
            .zeroIsDefault()
            .reloads()
            .doc("maximum bytes of a protocol line");
    public static final Option<Integer> MAX_CONNECT_LINE = TOP.option(INT_SIZE, 0, "max_connect_line")
            .reloads()
            .doc(
                    "maximum bytes of the `CONNECT` line, with its token or JWT",
                    "`max_control_line`; with an operator or an auth callout at least `64KB`, unless `max_control_line` is below `4KB`");
    public static final Option<Integer> MAX_PAYLOAD = TOP.option(INT_SIZE, 1 << 20, "max_payload")
            .zeroIsDefault()
            .reloads()
            .doc("maximum bytes of a message, including headers; at most `max_pending`, with a warning above 8 MB");
    public static final Option<Long> MAX_PENDING = TOP.option(OptionType.SIZE, 64L << 20, "max_pending")
            .zeroIsDefault()
            .fixed("MaxPending")
            .doc("maximum bytes buffered for a client before it is closed as a slow consumer");
    public static final Option<Integer> MAX_SUBSCRIPTIONS = TOP.number(0, "max_subscriptions", "max_subs")
            .fixed("MaxSubs")
            .doc("maximum subscriptions per connection", "no limit");
    public static final Option<Integer> MAX_SUBJECT_TOKENS = TOP.option(
                    OptionType.INTEGER.inFile(entry -> between(1, TOKENS_MAX, entry)),
                    0,
                    "max_sub_tokens",
                    "max_subscription_tokens")
            .range((name, max) -> max >= 0 && max <= TOKENS_MAX
                    ? null
                    : "max_subscription_tokens " + max + " is out of range: use 0 (no limit) to 255")
            .fixed("MaxSubTokens")
            .doc("maximum tokens in a subscription's subject, 1 to 255", "no limit");
    public static final Option<Integer> MAX_CLOSED_CLIENTS = TOP.number(10_000, "max_closed_clients")
            .zeroIsDefault()
            .fixed("MaxClosedClients")
            .doc("closed connections kept for monitoring");
    public static final Option<Boolean> NO_HEADER_SUPPORT =
            TOP.flag("no_header_support").fixed("NoHeaderSupport").doc("whether to reject messages with headers");
    public static final Option<Boolean> NO_FAST_PRODUCER_STALL = TOP.flag("no_fast_producer_stall")
            .reloadsSilently()
            .doc(
                    "whether to drop messages for a client or server whose buffer is full, instead of stalling the publisher; also disables [coalesced reads](performance.md#coalesced-reads)");
    public static final Option<Duration> READ_PAUSE = TOP.option(
                    OptionType.DURATION, Duration.ofNanos(100_000), "read_pause")
            .range((name, pause) -> pause.isNegative() || pause.compareTo(READ_PAUSE_MAX) > 0
                    ? "read_pause " + GoFormat.duration(pause) + " is out of range: use 0s (no pause) to 10ms"
                    : null)
            .reloads()
            .doc(
                    "time between two [coalesced reads](performance.md#coalesced-reads) of a client that sends many small packets, up to `10ms`; `0s` disables them");
    public static final Option<Boolean> DISABLE_MATCH_CACHE = TOP.flag("disable_sublist_cache", "no_sublist_cache")
            .fixed("NoSublistCache")
            .doc("whether to disable the subscription cache; [without effect](#accepted-without-effect)");

    private LimitKeys() {}

    /** The value of {@code max_connect_line} that is in effect. */
    public static int maxConnectLine(BrokerOptions options) {
        if (options.get(MAX_CONNECT_LINE) > 0) {
            return options.get(MAX_CONNECT_LINE);
        }
        AuthorizationOptions logins = options.authorization();
        int line = options.get(MAX_CONTROL_LINE);
        boolean hasTokens = logins.operator().isEnabled() || logins.callout() != null;
        return hasTokens && line >= MAX_CONTROL_LINE.defaultValue() ? Math.max(line, CONNECT_LINE_WITH_TOKENS) : line;
    }

    private static int between(int min, int max, ConfigEntry entry) {
        long value = entry.longValue();
        if (value < min || value > max) {
            throw entry.error(entry.key() + (value > max ? " value is too big" : " value can not be negative"));
        }
        return (int) value;
    }
}
