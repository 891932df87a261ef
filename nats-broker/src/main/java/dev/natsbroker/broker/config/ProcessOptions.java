package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Files of the server process.
 *
 * @param pidFile file to which the process ID is written
 * @param portsFileDir directory to which the ports file is written
 * @param configFile file that these options were read from
 * @param configDigest {@code sha256:} digest of that file's values
 */
public record ProcessOptions(
        @Nullable Path pidFile,
        @Nullable Path portsFileDir,
        @Nullable Path configFile,
        @Nullable String configDigest) {

    /** Returns the default options. */
    public static ProcessOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .pidFile(pidFile)
                .portsFileDir(portsFileDir)
                .configFile(configFile)
                .configDigest(configDigest);
    }

    /** Builds {@link ProcessOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder pidFile(@Nullable Path pidFile) {
            return with(MonitorKeys.PID_FILE, pidFile);
        }

        public Builder portsFileDir(@Nullable Path portsFileDir) {
            return with(MonitorKeys.PORTS_FILE_DIR, portsFileDir);
        }

        public Builder configFile(@Nullable Path configFile) {
            return with(MonitorKeys.CONFIG_FILE, configFile);
        }

        public Builder configDigest(@Nullable String configDigest) {
            return with(MonitorKeys.CONFIG_DIGEST, configDigest);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ProcessOptions build() {
            return new ProcessOptions(
                    get(MonitorKeys.PID_FILE),
                    get(MonitorKeys.PORTS_FILE_DIR),
                    get(MonitorKeys.CONFIG_FILE),
                    get(MonitorKeys.CONFIG_DIGEST));
        }
    }
}
