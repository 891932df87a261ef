package dev.natsbroker.broker.monitoring.findings;

import java.util.Locale;

/** How urgent a finding is, most urgent first. */
public enum FindingSeverity {
    /** Something does not work, or is about to stop. */
    PROBLEM,
    /** Something needs attention. */
    WARNING,
    /** It is unknown whether all is well. */
    UNCHECKED;

    /** Its name in pages and meters. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
