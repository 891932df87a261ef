package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.Problems;
import java.util.Locale;

/** Reads the rates in one {@code limits} block. */
final class RateLimitReader {
    private PublishRate rate = PublishRate.NONE;

    /** Reads the block of a user, which has no other keys. */
    static PublishRate ofUser(ConfigValue block, Problems problems) {
        RateLimitReader reader = new RateLimitReader();
        block.map().forEach((key, value) -> {
            if (!reader.read(key, value)) {
                problems.unknownField(key, value);
            }
        });
        return reader.rate;
    }

    /** Returns whether the key is that of a rate. */
    boolean read(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "msgs_per_second" -> set(value.integer(), rate.bytesPerSecond(), value);
            case "bytes_per_second" -> set(rate.msgsPerSecond(), value.integer(), value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void set(long messages, long bytes, ConfigValue value) {
        try {
            rate = new PublishRate(messages, bytes);
        } catch (IllegalArgumentException e) {
            throw value.error(String.valueOf(e.getMessage()));
        }
    }

    PublishRate rate() {
        return rate;
    }
}
