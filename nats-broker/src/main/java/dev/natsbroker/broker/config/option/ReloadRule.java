package dev.natsbroker.broker.config.option;

/** What a reload does with a change of an option. */
enum ReloadRule {
    SILENT,
    LOGGED,
    LOGGED_WITH_VALUE,
    FIXED,
    FIXED_SECRET;

    boolean rejects() {
        return this == FIXED || this == FIXED_SECRET;
    }
}
