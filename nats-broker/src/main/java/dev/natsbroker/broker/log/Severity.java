package dev.natsbroker.broker.log;

/** The representation of a log level in each destination. */
public enum Severity {
    INFO("INF", "32", 5),
    WARN("WRN", "0;93", 4),
    ERROR("ERR", "31", 3),
    FATAL("FTL", "31", 2),
    DEBUG("DBG", "36", 7),
    TRACE("TRC", "33", 5);

    private final String label;
    private final String color;
    private final int syslogNumber;

    Severity(String label, String color, int syslogNumber) {
        this.label = label;
        this.color = color;
        this.syslogNumber = syslogNumber;
    }

    /** The three letters in a log line. */
    public String label() {
        return label;
    }

    /** The colored label for a terminal. */
    String coloredLabel() {
        return "\u001b[" + color + "m" + label + "\u001b[0m";
    }

    int syslogNumber() {
        return syslogNumber;
    }
}
