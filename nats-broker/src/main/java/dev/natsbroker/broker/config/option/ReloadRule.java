package dev.natsbroker.broker.config.option;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a reload does with a change of an option.
 *
 * @param label what the log or the error calls the option; null for its key
 * @param compared derives what is compared; null for the option's value
 */
record ReloadRule(
        Kind kind, @Nullable String label, @Nullable Function<OptionValues, @Nullable Object> compared) {

    enum Kind {
        SILENT,
        LOGGED,
        LOGGED_WITH_VALUE,
        FIXED,
        FIXED_SECRET;

        boolean rejects() {
            return this == FIXED || this == FIXED_SECRET;
        }
    }
}
