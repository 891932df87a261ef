package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares the options of a block of {@code nats.conf}, or some of the top level, and reads them. Keys are case-insensitive.
 *
 * <p>Changed only while the class that declares it is initialized.
 */
public final class OptionBlock {

    private final @Nullable OptionBlock parent;
    private final String keyPrefix;
    private String propertyPrefix;
    private final List<Declaration<?>> own = new ArrayList<>();
    private final List<Declaration<?>> all = new ArrayList<>();
    private @Nullable Declaration<?> entry;
    private @Nullable String label;
    private @Nullable String notAMap;
    private @Nullable Consumer<ConfigEntry> unknownKeys;
    private Function<OptionValues, @Nullable Object> assembly = values -> values;
    private boolean replaces;
    private boolean failsFast;

    /** Creates a part of the top level, or a block that may stand in several places and is read to values of its own. */
    public OptionBlock() {
        this(null, "", "");
    }

    /** Creates a block that is read to values of its own, and whose keys messages and the manual show behind this name. */
    public OptionBlock(String name) {
        this(null, name + ".", name + ".");
    }

    private OptionBlock(@Nullable OptionBlock parent, String keyPrefix, String propertyPrefix) {
        this.parent = parent;
        this.keyPrefix = keyPrefix;
        this.propertyPrefix = propertyPrefix;
    }

    /** Declares a block in this one. Its options are among the same values. */
    public OptionBlock block(String... names) {
        OptionBlock block = new OptionBlock(this, keyOf(names[0]) + ".", propertyOf(names[0]) + ".");
        block.entry = shorthand(block::readInto, names).withoutProperty();
        return block;
    }

    /** Replaces the reader of a nested block, for short forms and for rules across its keys. The reader calls {@link #readInto}. */
    public OptionBlock readBy(Consumer<ConfigEntry> reader) {
        Objects.requireNonNull(entry).readBy(reader);
        return this;
    }

    /** Sets the whole prefix of the properties, if it is not that of the keys. */
    public OptionBlock properties(String prefix) {
        propertyPrefix = prefix + ".";
        return this;
    }

    /** Sets what the messages of a reload call the block. */
    public OptionBlock label(String name) {
        label = name;
        return this;
    }

    /** Sets the {@linkplain ConfigEntry problem} of a value that is not a map. */
    public OptionBlock expecting(String problem) {
        notAMap = problem;
        return this;
    }

    /** Replaces the usual error for an unknown key. */
    public OptionBlock unknownKeys(Consumer<ConfigEntry> report) {
        unknownKeys = report;
        return this;
    }

    /** The block replaces all that other sources have set for it, and a value out of range is reported at the block's position. */
    public OptionBlock replacing() {
        replaces = true;
        return this;
    }

    /** Sets how the values of this block become the one value of the option whose {@linkplain OptionType#fields fields} they are. */
    public OptionBlock assembledBy(Function<OptionValues, @Nullable Object> function) {
        assembly = function;
        return this;
    }

    /** The first error ends the reading of the block. */
    public OptionBlock failingFast() {
        failsFast = true;
        return this;
    }

    /** Declares an option by its key and aliases. */
    public <T> Declaration<T> option(OptionType<T> type, T defaultValue, String... names) {
        return add(new Declaration<>(this, type, defaultValue, names));
    }

    /** Declares an option that is null by default. */
    public <T> Declaration<@Nullable T> optional(OptionType<T> type, String... names) {
        return add(new Declaration<@Nullable T>(this, type, null, names));
    }

    public Declaration<Boolean> flag(String... names) {
        return option(OptionType.BOOLEAN, false, names);
    }

    public Declaration<Integer> number(int defaultValue, String... names) {
        return option(OptionType.INTEGER, defaultValue, names);
    }

    public Declaration<Duration> duration(Duration defaultValue, String... names) {
        return option(OptionType.DURATION, defaultValue, names);
    }

    public Declaration<@Nullable String> text(String... names) {
        return optional(OptionType.TEXT, names);
    }

    /** Declares a value that has neither a key nor a property: it follows from other keys, or is set in code. */
    public <T extends @Nullable Object> Declaration<T> derived(T defaultValue, String name) {
        return add(new Declaration<T>(this, OptionType.STRING, defaultValue, name))
                .withoutKey()
                .withoutProperty();
    }

    /** Declares a key that has no value of its own, but sets other options. */
    public Declaration<?> shorthand(Consumer<ConfigEntry> setter, String... names) {
        return optional(OptionType.of(String.class, PropertyForm.PARSED, OptionType.STRING.parser()), names)
                .readBy(setter);
    }

    /** Declares a key of nats-server that only causes a warning. */
    public void ignored(Consumer<ConfigEntry> warn, String... names) {
        shorthand(warn, names).withoutProperty().ignored();
    }

    /** Declares a key of nats-server whose value is checked, and has no effect for this reason. */
    public void ignored(OptionType<?> type, String reason, String... names) {
        ignored(
                field -> {
                    Object unused = type.parser().apply(field);
                    field.withoutEffect(reason);
                },
                names);
    }

    /** Declares the keys of a feature that is {@linkplain UnsupportedParts not supported}. */
    public void unsupported(String reason, String... names) {
        shorthand(field -> UnsupportedParts.requireOff(field.key(), field.value(), reason), names)
                .withoutProperty();
    }

    private <T extends @Nullable Object> Declaration<T> add(Declaration<T> option) {
        own.add(option);
        for (OptionBlock block = this; block != null; block = block.parent) {
            block.all.add(option);
        }
        return option;
    }

    /** The options of this block and of the blocks in it, in the order of their declaration. */
    public List<Declaration<?>> declarations() {
        return Collections.unmodifiableList(all);
    }

    /** The declaration of a key; null if this block has none. */
    public @Nullable Declaration<?> find(String key) {
        String name = key.toLowerCase(Locale.ROOT);
        for (Declaration<?> option : own) {
            if (option.names().contains(name)) {
                return option;
            }
        }
        return null;
    }

    /** The value that is written last in a block for one of these options; null for none. */
    public @Nullable ConfigValue written(ConfigEntry block, Option<?>... options) {
        ConfigValue last = null;
        for (Map.Entry<String, ConfigValue> field : block.value().map().entrySet()) {
            last = Arrays.asList(options).contains(find(field.getKey())) ? field.getValue() : last;
        }
        return last;
    }

    /** Reads a block to values of its own. */
    public OptionValues read(ConfigEntry block) {
        ConfigEntry apart = block.withOwnValues();
        readInto(apart);
        return apart.values();
    }

    /** The value of a block whose fields, by name, need no parser: they are taken as they are. */
    public @Nullable Object assemble(Map<?, ?> fields) {
        OptionValues values = new OptionValues();
        own.forEach(option -> option.assign(values, fields.get(option.name())));
        return assembly.apply(values);
    }

    /** Reads a block into the values of its entry. */
    public void readInto(ConfigEntry block) {
        Map<String, ConfigValue> fields = notAMap == null ? block.value().map() : block.map(notAMap);
        if (replaces) {
            reset(block.values());
        }
        fields.forEach((key, value) -> readField(block, key, value));
        if (replaces) {
            block.valid(() -> checked(block.values()));
        }
    }

    /** Reads one key of a block into the values of the block's entry. */
    public void readField(ConfigEntry block, String key, ConfigValue value) {
        Declaration<?> option = find(key);
        ConfigEntry field = new ConfigEntry(
                key, option == null ? block.option() : option, value, block.value(), block.values(), block.context());
        try {
            if (option != null) {
                option.read(field);
            } else if (unknownKeys != null) {
                unknownKeys.accept(field);
            } else {
                field.problems().unknownField(key, value);
            }
        } catch (ConfigException e) {
            if (failsFast) {
                throw e;
            }
            field.problems().add(e);
        }
    }

    /** Sets the default of each option. */
    public void reset(OptionValues values) {
        all.forEach(values::reset);
    }

    private OptionValues checked(OptionValues values) {
        all.forEach(option -> option.checkIn(values));
        return values;
    }

    boolean checksAtItsEnd() {
        return replaces || (parent != null && parent.checksAtItsEnd());
    }

    String keyOf(String name) {
        return keyPrefix + name;
    }

    String propertyOf(String name) {
        return propertyPrefix + name;
    }

    /** What the log calls an option of this block when it is reloaded. */
    String logName(String name) {
        return label == null ? keyOf(name).replace('.', ' ') : label + " " + name;
    }

    /** What the error of a reload calls an option of this block. */
    public String fieldName(String name) {
        if (label != null) {
            return label + ": field " + GoFormat.quote(name);
        }
        return parent == null || entry == null ? keyOf(name) : parent.fieldName(entry.name() + "." + name);
    }
}
