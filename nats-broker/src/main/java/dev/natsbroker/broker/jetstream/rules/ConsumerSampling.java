package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.text.GoQuote;

/** Parses the percentage of a consumer's acks that are sampled: {@code "25"} or {@code "25%"}. */
final class ConsumerSampling {
    private ConsumerSampling() {}

    static void check(String frequency) {
        if (frequency.isEmpty()) {
            return;
        }
        try {
            if (Integer.parseInt(number(frequency)) < 0) {
                throw invalid(frequency);
            }
        } catch (NumberFormatException e) {
            throw invalid(frequency);
        }
    }

    private static JetStreamException invalid(String frequency) {
        return JetStreamError.CONSUMER_INVALID_SAMPLING.toException(
                GoQuote.quote(frequency) + " is not a percentage, such as \"10%\"");
    }

    private static String number(String frequency) {
        return frequency.endsWith("%") ? frequency.substring(0, frequency.length() - 1) : frequency;
    }
}
