package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.Moment;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the configuration in effect differs from the wanted one. It holds no values and no error messages, because those may quote secrets.
 *
 * @param files the configuration file and those that it includes, if they are what is wanted; else empty
 * @param rejected when a reload was last rejected; null if none was
 * @param startFailure where the files have an error at which a start would fail, empty if that is unknown; null if they have none
 * @param needRestart the changed options that a reload cannot apply
 */
public record UnappliedConfiguration(
        List<Path> files,
        @Nullable Moment rejected,
        @Nullable String startFailure,
        List<String> needRestart) {}
