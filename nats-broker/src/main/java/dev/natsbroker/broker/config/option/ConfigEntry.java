package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.JetStreamSizes;
import dev.natsbroker.broker.config.value.Problems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A key of a configuration with its value, as its parser gets it.
 *
 * <p>In the text of a problem, <code>{key}</code> stands for the quoted key as it is written, <code>{name}</code> for the option's first name,
 * and <code>{type}</code> and <code>{value}</code> for what was found.
 *
 * @param key the key as it is written
 * @param option its declaration; that of its block if the key is unknown
 * @param block the block that it stands in; its own value at the top level
 * @param values the values read so far
 */
public record ConfigEntry(
        String key,
        Declaration<?> option,
        ConfigValue value,
        ConfigValue block,
        OptionValues values,
        ReadContext context) {

    public Problems problems() {
        return context.problems();
    }

    /** The entry of a part of this value. */
    public ConfigEntry at(ConfigValue part) {
        return new ConfigEntry(key, option, part, value, values, context);
    }

    /** This entry, with new values that its fields are read into. */
    public ConfigEntry withOwnValues() {
        return new ConfigEntry(key, option, value, block, new OptionValues(), context);
    }

    public ConfigException error(String problem) {
        return value.error(problem);
    }

    /** Returns what was found, or fails with the problem if that is null. */
    public <T> T expect(@Nullable T found, String problem) {
        if (found == null) {
            throw unexpected(problem);
        }
        return found;
    }

    public ConfigException unexpected(String problem) {
        return error(problem.replace("{name}", option.name())
                .replace("{type}", value.typeName())
                .replace("{key}", GoFormat.quote(key))
                .replace("{value}", GoFormat.text(value)));
    }

    /** Reports the {@link IllegalArgumentException} of a step at the position of this entry. */
    public <T extends @Nullable Object> T valid(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    /** Reports an unknown key with this problem, unless it is used as a variable. */
    public void reportUnknown(String problem) {
        if (!value.referenced()) {
            problems().add(unexpected(problem));
        }
    }

    public void withoutEffect(String reason) {
        problems().withoutEffect(key, value, reason);
    }

    public boolean bool() {
        return value.bool();
    }

    /** The number, clamped to the range of an int. */
    public int intValue() {
        return ConfigScalars.toInt(value.integer());
    }

    public long longValue() {
        return value.integer();
    }

    /** Bytes: a number, or a string such as {@code "10G"}. */
    public long storage() {
        return JetStreamSizes.storage(key, value);
    }

    public Duration duration() {
        return ConfigScalars.duration(option.name(), value, problems());
    }

    /** A duration, or seconds with or without a fraction. */
    public Duration timeout() {
        return ConfigScalars.timeout(option.key().substring(0, option.key().indexOf('.')), value);
    }

    public String string() {
        return value.string();
    }

    /** The string; null if it is empty. */
    public @Nullable String text() {
        return ConfigScalars.emptyToNull(value.string());
    }

    /** A user name or a secret; null if it is empty. */
    public @Nullable String login() {
        return ConfigScalars.emptyToNull(problems().login(key, value));
    }

    public @Nullable Path path() {
        return ConfigScalars.path(value);
    }

    public List<String> strings() {
        return ConfigScalars.strings(option.name(), value, problems());
    }

    public Map<String, ConfigValue> map(String problem) {
        return expect(value.mapOrNull(), problem);
    }

    public List<ConfigValue> array(String problem) {
        return expect(value.arrayOrNull(), problem);
    }

    /** Parses each element. One that fails is reported and left out, and so is one that is parsed to null. */
    public <T> List<T> each(List<ConfigValue> elements, Function<ConfigEntry, @Nullable T> parser) {
        List<T> parsed = new ArrayList<>();
        for (ConfigValue element : elements) {
            T one = at(element).guarded(parser);
            if (one != null) {
                parsed.add(one);
            }
        }
        return parsed;
    }

    /** Parses this entry; if that fails, reports it and returns null. */
    public <T> @Nullable T guarded(Function<ConfigEntry, @Nullable T> parser) {
        try {
            return parser.apply(this);
        } catch (ConfigException e) {
            problems().add(e);
            return null;
        }
    }

    /** Reads this entry with the reader of its structure. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the reader returns the type of the option
    public <T> @Nullable T structure() {
        return (T) context.structures().apply(this);
    }
}
