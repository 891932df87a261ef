package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.s2.S2Level;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What two servers have agreed on about compression. Either both directions are S2 or none is, but each server chooses the level of its own
 * output. Owned by the connection's event loop, except for {@link #text}.
 */
final class CompressionTerms {
    private static final String NOT_SUPPORTED = "not supported";
    private static final String OFF = "off";
    private static final List<S2Level> BY_THRESHOLD = List.of(S2Level.values());

    private CompressionOptions options;
    private boolean isSettled;
    private volatile boolean isSupported;
    private volatile @Nullable S2Level level;

    CompressionTerms(CompressionOptions options) {
        this.options = options;
    }

    /** The mode in this server's INFO. */
    String offer() {
        boolean isAuto = level != null && options.mode() == CompressionMode.S2_AUTO;
        return !isSettled || isAuto ? options.mode().text() : textOf(level);
    }

    /**
     * Combines this server's mode with that of the other server.
     *
     * @throws IllegalArgumentException if that is unknown
     */
    void settle(String theirs, long rttNanos) {
        decline(theirs);
        if (isSupported && options.mode() != CompressionMode.OFF && !theirs.equals(OFF)) {
            S2Level requested = requestedBy(theirs);
            level = options.mode() == CompressionMode.ACCEPT ? requested : ownLevel(rttNanos);
        }
    }

    /** Settles on no compression, whatever the mode of the other server. */
    void decline(String theirs) {
        isSettled = true;
        isSupported = !theirs.isEmpty() && !theirs.equals(NOT_SUPPORTED);
    }

    private static @Nullable S2Level requestedBy(String mode) {
        return switch (mode) {
            case "accept" -> null;
            case "s2_uncompressed" -> S2Level.UNCOMPRESSED;
            case "s2_auto", "s2_fast" -> S2Level.FAST;
            case "s2_better" -> S2Level.BETTER;
            case "s2_best" -> S2Level.BEST;
            default -> throw new IllegalArgumentException("unsupported route compression mode " + Subjects.quote(mode));
        };
    }

    private S2Level ownLevel(long rttNanos) {
        return switch (options.mode()) {
            case S2_AUTO -> levelAt(Duration.ofNanos(Math.max(1, rttNanos)));
            case S2_BEST -> S2Level.BEST;
            case S2_BETTER -> S2Level.BETTER;
            default -> S2Level.FAST;
        };
    }

    /** With fewer than three thresholds, the level of the last one is the highest. */
    private S2Level levelAt(Duration rtt) {
        List<Duration> thresholds = options.rttThresholds();
        for (int i = 0; i < thresholds.size(); i++) {
            if (rtt.compareTo(thresholds.get(i)) <= 0) {
                return BY_THRESHOLD.get(i);
            }
        }
        return thresholds.size() < 3 ? BY_THRESHOLD.get(thresholds.size() - 1) : S2Level.BEST;
    }

    /** Follows a new round-trip time. */
    void measured(long rttNanos) {
        if (level != null && options.mode() != CompressionMode.ACCEPT) {
            level = ownLevel(rttNanos);
        }
    }

    /** Applies reloaded options; returns false if they have to be negotiated on a new connection. */
    boolean tryChange(CompressionOptions changed, long rttNanos) {
        if (changed.equals(options) || (isSettled && !isSupported)) {
            return true;
        }
        CompressionMode mode = changed.mode();
        boolean isCompatible = level == null
                ? isSettled && mode == CompressionMode.OFF
                : mode != CompressionMode.OFF && mode != CompressionMode.ACCEPT;
        if (isCompatible) {
            options = changed;
            measured(rttNanos);
        }
        return isCompatible;
    }

    boolean isSettled() {
        return isSettled;
    }

    boolean isOn() {
        return level != null;
    }

    /** The current level, if compression {@link #isOn}. */
    S2Level level() {
        return Objects.requireNonNull(level);
    }

    /** The state, as monitoring shows it. Any thread. */
    String text() {
        return isSupported ? textOf(level) : NOT_SUPPORTED;
    }

    private static String textOf(@Nullable S2Level level) {
        return level == null ? OFF : "s2_" + level.name().toLowerCase(Locale.ROOT);
    }
}
