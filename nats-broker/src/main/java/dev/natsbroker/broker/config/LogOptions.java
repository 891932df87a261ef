package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.text.UrlSecrets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Log levels and destination.
 *
 * @param debug whether debug lines are written
 * @param trace whether the protocol is traced
 * @param traceVerbose whether the system account is traced, too
 * @param traceHeaders whether message headers are traced
 * @param logTime whether lines have a timestamp
 * @param logTimeUtc whether the time is UTC instead of local
 * @param logFile file for the log; null for standard error
 * @param sizeLimitBytes size at which the log file is rotated; 0 for never
 * @param maxFiles rotated log files that are kept; 0 for all
 * @param syslog whether the log goes to syslog
 * @param remoteSyslog address of a remote syslog, as {@code udp://host:514}
 * @param maxTracedMessageBytes payload bytes in a trace line; 0 for all
 */
public record LogOptions(
        boolean debug,
        boolean trace,
        boolean traceVerbose,
        boolean traceHeaders,
        boolean logTime,
        boolean logTimeUtc,
        @Nullable Path logFile,
        long sizeLimitBytes,
        int maxFiles,
        boolean syslog,
        @Nullable String remoteSyslog,
        int maxTracedMessageBytes) {

    /** Omits the user and password of the syslog server. */
    @Override
    public String toString() {
        String remote = remoteSyslog == null ? "null" : UrlSecrets.hide(remoteSyslog);
        return "LogOptions[debug=" + debug + ", trace=" + trace + ", traceVerbose=" + traceVerbose + ", traceHeaders="
                + traceHeaders + ", logTime=" + logTime + ", logTimeUtc=" + logTimeUtc + ", logFile=" + logFile
                + ", sizeLimitBytes=" + sizeLimitBytes + ", maxFiles=" + maxFiles + ", syslog=" + syslog
                + ", remoteSyslog=" + remote + ", maxTracedMessageBytes=" + maxTracedMessageBytes + "]";
    }

    /** Returns the default options. */
    public static LogOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .debug(debug)
                .trace(trace)
                .traceVerbose(traceVerbose)
                .traceHeaders(traceHeaders)
                .logTime(logTime)
                .logTimeUtc(logTimeUtc)
                .logFile(logFile)
                .sizeLimitBytes(sizeLimitBytes)
                .maxFiles(maxFiles)
                .syslog(syslog)
                .remoteSyslog(remoteSyslog)
                .maxTracedMessageBytes(maxTracedMessageBytes);
    }

    /** Builds {@link LogOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder debug(boolean debug) {
            return with(LogKeys.DEBUG, debug);
        }

        public Builder trace(boolean trace) {
            return with(LogKeys.TRACE, trace);
        }

        public Builder traceVerbose(boolean traceVerbose) {
            return with(LogKeys.TRACE_VERBOSE, traceVerbose);
        }

        public Builder traceHeaders(boolean traceHeaders) {
            return with(LogKeys.TRACE_HEADERS, traceHeaders);
        }

        public Builder logTime(boolean logTime) {
            return with(LogKeys.TIME, logTime);
        }

        public Builder logTimeUtc(boolean logTimeUtc) {
            return with(LogKeys.TIME_UTC, logTimeUtc);
        }

        public Builder logFile(@Nullable Path logFile) {
            return with(LogKeys.FILE, logFile);
        }

        public Builder sizeLimitBytes(long sizeLimitBytes) {
            return with(LogKeys.SIZE_LIMIT, sizeLimitBytes);
        }

        public Builder maxFiles(int maxFiles) {
            return with(LogKeys.MAX_FILES, maxFiles);
        }

        public Builder syslog(boolean syslog) {
            return with(LogKeys.SYSLOG, syslog);
        }

        public Builder remoteSyslog(@Nullable String remoteSyslog) {
            return with(LogKeys.REMOTE_SYSLOG, remoteSyslog);
        }

        public Builder maxTracedMessageBytes(int maxTracedMessageBytes) {
            return with(LogKeys.MAX_TRACED_BYTES, maxTracedMessageBytes);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public LogOptions build() {
            return new LogOptions(
                    get(LogKeys.DEBUG),
                    get(LogKeys.TRACE),
                    get(LogKeys.TRACE_VERBOSE),
                    get(LogKeys.TRACE_HEADERS),
                    get(LogKeys.TIME),
                    get(LogKeys.TIME_UTC),
                    get(LogKeys.FILE),
                    get(LogKeys.SIZE_LIMIT),
                    get(LogKeys.MAX_FILES),
                    get(LogKeys.SYSLOG),
                    get(LogKeys.REMOTE_SYSLOG),
                    get(LogKeys.MAX_TRACED_BYTES));
        }
    }
}
