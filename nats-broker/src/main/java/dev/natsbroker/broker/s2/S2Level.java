package dev.natsbroker.broker.s2;

/** How much time {@link S2Encoder} spends on smaller output. */
public enum S2Level {
    /** Only frames the data. */
    UNCOMPRESSED,
    /** Tries one earlier position for each match. */
    FAST,
    /** Takes the longest of a few matches. */
    BETTER,
    /** Takes the longest of many matches, unless the next byte begins a longer one. */
    BEST
}
