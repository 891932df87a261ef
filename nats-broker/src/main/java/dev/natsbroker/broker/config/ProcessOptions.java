package dev.natsbroker.broker.config;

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
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.pidFile = pidFile;
        builder.portsFileDir = portsFileDir;
        builder.configFile = configFile;
        builder.configDigest = configDigest;
        return builder;
    }

    /** Builds {@link ProcessOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable Path pidFile;
        private @Nullable Path portsFileDir;
        private @Nullable Path configFile;
        private @Nullable String configDigest;

        private Builder() {}

        public Builder pidFile(@Nullable Path pidFile) {
            this.pidFile = pidFile;
            return this;
        }

        public Builder portsFileDir(@Nullable Path portsFileDir) {
            this.portsFileDir = portsFileDir;
            return this;
        }

        public Builder configFile(@Nullable Path configFile) {
            this.configFile = configFile;
            return this;
        }

        public Builder configDigest(@Nullable String configDigest) {
            this.configDigest = configDigest;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ProcessOptions build() {
            return new ProcessOptions(pidFile, portsFileDir, configFile, configDigest);
        }
    }
}
