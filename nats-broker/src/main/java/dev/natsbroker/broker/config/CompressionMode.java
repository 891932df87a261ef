package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.Locale;

/** Whether and how strongly a server compresses what it sends on a route or leaf node connection. */
public enum CompressionMode {
    /** Neither server compresses. */
    OFF,
    /** Compresses only if the other server asks for it, at that server's level. */
    ACCEPT,
    /** The least processor time. */
    S2_FAST,
    /** Fewer bytes for more processor time. */
    S2_BETTER,
    /** The fewest bytes. */
    S2_BEST,
    /** Chooses the level by the round-trip time. */
    S2_AUTO;

    /**
     * Parses a mode of {@code nats.conf}.
     *
     * @param enabled the mode that {@code on} stands for
     * @throws IllegalArgumentException if there is no such mode
     */
    public static CompressionMode parse(String text, CompressionMode enabled) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on", "enabled", "true" -> enabled;
            case "off", "disabled", "false", "not supported", "not_supported" -> OFF;
            case "accept" -> ACCEPT;
            case "fast", "s2_fast" -> S2_FAST;
            case "better", "s2_better" -> S2_BETTER;
            case "best", "s2_best" -> S2_BEST;
            case "auto", "s2_auto" -> S2_AUTO;
            default ->
                throw new IllegalArgumentException("unsupported compression mode " + GoFormat.quote(text)
                        + ": use off, accept, s2_fast, s2_better, s2_best or s2_auto");
        };
    }

    /** The name in {@code nats.conf} and in the protocol. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
