package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.PropertyForm;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The options for logging. Destination and format apply only to the server process. */
public final class LogKeys {

    static final OptionBlock TOP = new OptionBlock().properties("log");

    private static final OptionType<Boolean> TRACES = OptionType.parsed(Boolean.class, LogKeys::alsoTracing);

    public static final Option<Boolean> DEBUG = TOP.flag("debug").reloads().doc("whether to log debug output");
    public static final Option<Boolean> TRACE = TOP.flag("trace").reloads().doc("whether to log the protocol");
    public static final Option<Boolean> TRACE_VERBOSE = TOP.option(TRACES, false, "trace_verbose")
            .reloads()
            .doc("whether to log the protocol; the same as `trace`");
    public static final Option<Boolean> TRACE_HEADERS = TOP.option(TRACES, false, "trace_headers")
            .reloads()
            .doc("whether to trace message headers; enables `trace`");
    public static final Option<Boolean> TIME = TOP.option(OptionType.BOOLEAN, true, "logtime")
            .property("time")
            .reloads()
            .doc("whether the server process logs timestamps");
    public static final Option<Boolean> TIME_UTC =
            TOP.flag("logtime_utc").property("time-utc").reloads().doc("whether timestamps use UTC");
    public static final Option<@Nullable Path> FILE = TOP.optional(OptionType.PATH, "log_file", "logfile")
            .property("file")
            .reloads()
            .doc("log file of the server process", "standard error");
    public static final Option<Long> SIZE_LIMIT = TOP.option(
                    OptionType.SIZE, 0L, "log_size_limit", "logfile_size_limit")
            .property("size-limit")
            .fixed("LogSizeLimit")
            .doc("size at which the log file is rotated", "never");
    public static final Option<Integer> MAX_FILES = TOP.number(0, "log_max_num", "logfile_max_num")
            .property("max-files")
            .fixed("LogMaxFiles")
            .doc("number of rotated files to keep", "all");
    public static final Option<Boolean> SYSLOG =
            TOP.flag("syslog").reloads().doc("whether the server process logs to syslog");
    public static final Option<@Nullable String> REMOTE_SYSLOG =
            TOP.text("remote_syslog").reloads().doc("syslog server, such as `udp://host:514`");
    public static final Option<Integer> MAX_TRACED_BYTES = TOP.option(
                    OptionType.of(Integer.class, PropertyForm.SIZE, OptionType.INTEGER.parser()),
                    0,
                    "max_traced_msg_len")
            .property("max-traced-message-length")
            .reloads()
            .doc("maximum payload bytes in a trace line", "no limit");

    static {
        TOP.ignored(
                OptionType.LONG,
                "how often failed attempts to connect are logged cannot be set",
                "connect_error_reports",
                "reconnect_error_reports");
    }

    private LogKeys() {}

    /** Enabling the key also enables tracing; disabling it leaves tracing unchanged. */
    private static boolean alsoTracing(ConfigEntry entry) {
        if (entry.bool()) {
            entry.values().set(TRACE, true);
        }
        return entry.bool();
    }
}
