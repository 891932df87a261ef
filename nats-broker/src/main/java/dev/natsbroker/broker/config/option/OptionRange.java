package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The values that an option accepts, whatever their source. */
@FunctionalInterface
public interface OptionRange<T extends @Nullable Object> {

    /** Returns why the value is not accepted; null if it is. */
    @Nullable
    String problem(String name, T value);

    /** The port of a listener that can be disabled. */
    static OptionRange<Integer> optionalPort() {
        return (name, port) -> port >= -1 && port <= 65_535
                ? null
                : name + " " + port + " is out of range: use 1 to 65535, 0 for off, or -1 for a free port";
    }

    /** A positive number, or -1. */
    static OptionRange<Long> limit() {
        return (name, value) ->
                value > 0 || value == -1 ? null : name + " is " + value + ": use a positive number, or -1 for no limit";
    }

    static OptionRange<Integer> upTo(int max) {
        return (name, value) ->
                value >= 0 && value <= max ? null : name + " is " + value + ": use a number from 0 to " + max;
    }

    static OptionRange<Duration> wholeSecondsUpTo(long max) {
        return (name, value) -> value.isNegative() || value.toNanosPart() != 0 || value.toSeconds() > max
                ? name + " is " + GoFormat.duration(value) + ": use whole seconds up to " + max + ", or 0 for no limit"
                : null;
    }

    static OptionRange<Duration> notNegative(String problem) {
        return (name, value) -> value.isNegative() ? problem : null;
    }
}
