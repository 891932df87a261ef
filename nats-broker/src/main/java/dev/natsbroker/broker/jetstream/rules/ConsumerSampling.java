package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.text.GoQuote;

/** Parses the percentage of a consumer's acks that are sampled: {@code "25"} or {@code "25%"}. */
final class ConsumerSampling {
    private ConsumerSampling() {}

    static void check(String frequency) {
        if (frequency.isEmpty()) {
            return;
        }
        String number = number(frequency);
        try {
            if (Integer.parseInt(number) < 0) {
                throw JetStreamError.CONSUMER_INVALID_SAMPLING.toException("<nil>");
            }
        } catch (NumberFormatException e) {
            throw JetStreamError.CONSUMER_INVALID_SAMPLING.toException(
                    "strconv.Atoi: parsing " + GoQuote.quote(number) + ": invalid syntax");
        }
    }

    private static String number(String frequency) {
        return frequency.endsWith("%") ? frequency.substring(0, frequency.length() - 1) : frequency;
    }
}
