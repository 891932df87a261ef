package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;

/** The keys of the rates in a {@code limits} block. */
final class RateKeys {

    private static final OptionBlock OF_USER = new OptionBlock().failingFast();
    private static final RateKeys USER = new RateKeys(OF_USER);

    /** The block of a user, which has no other keys. */
    static final OptionType<PublishRate> TYPE = OptionType.custom(Object.class, entry -> USER.get(OF_USER.read(entry)));

    private final Option<Long> messages;
    private final Option<Long> bytes;

    /** Declares the keys in a block. */
    RateKeys(OptionBlock block) {
        messages = rate(block, "msgs_per_second", "messages");
        bytes = rate(block, "bytes_per_second", "bytes");
    }

    private static Option<Long> rate(OptionBlock block, String key, String unit) {
        return block.option(OptionType.LONG, PublishRate.UNLIMITED, key)
                .range((name, rate) -> PublishRate.problemOf(key, rate))
                .doc(unit + " that all its connections may [publish per second](../rate-limits.md); -1 for no limit");
    }

    PublishRate get(OptionValues values) {
        return new PublishRate(values.get(messages), values.get(bytes));
    }
}
