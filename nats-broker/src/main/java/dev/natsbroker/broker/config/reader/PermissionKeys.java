package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.SubjectSyntax;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of {@code permissions} blocks. */
final class PermissionKeys {

    static final OptionType<PermissionOptions> TYPE = OptionType.custom(Object.class, PermissionKeys::read);

    private static final OptionBlock BLOCK = new OptionBlock()
            .expecting("Expected permissions to be a map, got {value}")
            .unknownKeys(PermissionKeys::unknown);
    private static final Option<SubjectRules> PUBLISH = BLOCK.option(
                    OptionType.custom(Object.class, entry -> rules(entry, false)),
                    SubjectRules.allowAll(),
                    "publish",
                    "pub",
                    "import")
            .doc("a subject, a list or `{ allow, deny }`. Deny wins, and empty means unrestricted", "all");
    private static final Option<SubjectRules> SUBSCRIBE = BLOCK.option(
                    OptionType.custom(Object.class, entry -> rules(entry, true)),
                    SubjectRules.allowAll(),
                    "subscribe",
                    "sub",
                    "export")
            .doc("the same; an entry may be `\"subject queue\"`", "all");
    private static final Option<@Nullable ResponseOptions> RESPONSES = BLOCK.optional(
                    OptionType.custom(Object.class, PermissionKeys::responses),
                    "allow_responses",
                    "publish_allow_responses")
            .doc("`true` or `{ max: 1, expires: \"2m\" }`; negative values mean no limit");

    private static final OptionBlock OF_RESPONSES = new OptionBlock()
            .expecting("error parsing response permissions, expected a boolean or a map")
            .failingFast()
            .unknownKeys(PermissionKeys::unknown);
    private static final Option<Integer> MAX = OF_RESPONSES
            .number(ResponseOptions.DEFAULT.maxMessages(), "max", "max_msgs", "max_messages", "max_responses")
            .zeroIsDefault();
    private static final Option<Duration> EXPIRES = OF_RESPONSES
            .option(
                    OptionType.DURATION.inFile(PermissionKeys::expires),
                    ResponseOptions.DEFAULT.expires(),
                    "expires",
                    "expiration",
                    "ttl")
            .zeroIsDefault();

    private PermissionKeys() {}

    static PermissionOptions read(ConfigEntry block) {
        OptionValues fields = BLOCK.read(block);
        return new PermissionOptions(fields.get(PUBLISH), fields.get(SUBSCRIBE), fields.get(RESPONSES));
    }

    private static void unknown(ConfigEntry entry) {
        entry.reportUnknown("Unknown field {key} parsing permissions");
    }

    private static SubjectRules rules(ConfigEntry entry, boolean queuesAllowed) {
        Map<String, ConfigValue> fields = entry.value().mapOrNull();
        if (fields == null) {
            return new SubjectRules(SubjectSyntax.subjects(entry.value(), queuesAllowed), List.of());
        }
        List<String> allow = new ArrayList<>();
        List<String> deny = new ArrayList<>();
        fields.forEach((key, list) -> entry.problems().guard(() -> {
            switch (key.toLowerCase(Locale.ROOT)) {
                case "allow" -> allow.addAll(SubjectSyntax.subjects(list, queuesAllowed));
                case "deny" -> deny.addAll(SubjectSyntax.subjects(list, queuesAllowed));
                default ->
                    entry.at(list)
                            .reportUnknown("Unknown field name " + GoFormat.quote(key)
                                    + " parsing subject permissions, only 'allow' or 'deny' are permitted");
            }
        }));
        return new SubjectRules(allow, deny);
    }

    private static @Nullable ResponseOptions responses(ConfigEntry entry) {
        if (entry.value().data() instanceof Boolean allowed) {
            return allowed ? ResponseOptions.DEFAULT : null;
        }
        OptionValues fields = OF_RESPONSES.read(entry);
        return new ResponseOptions(fields.get(MAX), fields.get(EXPIRES));
    }

    private static Duration expires(ConfigEntry entry) {
        String text = entry.expect(entry.value().stringOrNull(), "error parsing expires, not a duration string");
        return ConfigScalars.parseDuration(entry.value(), text, "error parsing expires: ");
    }
}
