package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Names;
import java.util.Map;

/** Helpers for the most common rejections. */
final class Rejections {
    static final int DESCRIPTION_LENGTH_MAX = 4096;
    static final int METADATA_LENGTH_MAX = 128 * 1024;

    private Rejections() {}

    /** Error 10052. */
    static JetStreamException invalidConfig(String text) {
        return JetStreamError.STREAM_INVALID_CONFIG.toException(text);
    }

    /** Rejects with error 10052 when the condition holds. */
    static void rejectIf(boolean isWrong, String text) {
        if (isWrong) {
            throw invalidConfig(text);
        }
    }

    /** Rejects with an error that has no arguments. */
    static void rejectIf(boolean isWrong, JetStreamError error) {
        if (isWrong) {
            throw error.toException();
        }
    }

    /** In pedantic mode, rejects a value that would otherwise be corrected silently. */
    static void repairs(boolean isPedantic, String text) {
        if (isPedantic) {
            throw JetStreamError.PEDANTIC.toException(text);
        }
    }

    static int lengthOf(Map<String, String> metadata) {
        int length = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            length += Names.lengthOf(entry.getKey()) + Names.lengthOf(entry.getValue());
        }
        return length;
    }
}
