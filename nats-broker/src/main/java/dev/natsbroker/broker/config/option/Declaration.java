package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.ConfigValue;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All that is known of one option: names, type, default, range, what a reload does with it, its Spring property and its documentation. Reading
 * {@code nats.conf}, binding properties, comparing for a reload, the metadata for editors and the rows of the manual follow from it.
 *
 * <p>Changed only while the class that declares it is initialized.
 */
public final class Declaration<T extends @Nullable Object> implements Option<T> {

    private final OptionBlock block;
    private final List<String> names;
    private final OptionType<?> type;
    private final T defaultValue;
    private T ifZero;
    private boolean replacesZero;
    private @Nullable OptionRange<T> range;
    private @Nullable Consumer<ConfigEntry> reader;
    private boolean hasKey = true;
    private boolean isIgnored;
    private @Nullable String property;
    private ReloadRule reload = ReloadRule.FIXED;

    /** What the log or the error of a reload calls the option; null for its key. */
    private @Nullable String label;

    /** Derives what a reload compares; null for the option's value. */
    private @Nullable Function<OptionValues, @Nullable Object> compared;

    private @Nullable String reloadText;
    private @Nullable String meaning;
    private @Nullable String defaultText;

    Declaration(OptionBlock block, OptionType<?> type, T defaultValue, String... names) {
        this.block = block;
        this.names = List.of(names);
        this.type = type;
        this.defaultValue = defaultValue;
        this.ifZero = defaultValue;
        this.property = block.propertyOf(names[0].replace('_', '-'));
    }

    public Declaration<T> range(OptionRange<T> accepted) {
        range = accepted;
        return this;
    }

    public Declaration<T> zeroIsDefault() {
        return zeroIs(defaultValue);
    }

    public Declaration<T> zeroIs(T meant) {
        replacesZero = true;
        ifZero = meant;
        return this;
    }

    /** Replaces the parser of the type, for a key that sets other options than its own. */
    public Declaration<T> readBy(Consumer<ConfigEntry> setter) {
        reader = setter;
        return this;
    }

    /** Names the property within its block, if that is not the key with dashes. */
    public Declaration<T> property(String name) {
        property = block.propertyOf(name);
        return this;
    }

    public Declaration<T> withoutProperty() {
        property = null;
        return this;
    }

    /** {@code nats.conf} has no key for it. */
    public Declaration<T> withoutKey() {
        hasKey = false;
        return this;
    }

    Declaration<T> ignored() {
        isIgnored = true;
        return this;
    }

    /** A reload applies a change, and logs the key with the new value. Without a rule, a reload rejects a change. */
    public Declaration<T> reloads() {
        return reload(ReloadRule.LOGGED_WITH_VALUE, block.logName(name()));
    }

    /** A reload applies a change, and logs this text. */
    public Declaration<T> reloads(String text) {
        return reload(ReloadRule.LOGGED, text);
    }

    /** A reload accepts a change, and logs nothing for this option alone. */
    public Declaration<T> reloadsSilently() {
        return reload(ReloadRule.SILENT, null);
    }

    /** A reload rejects a change, and calls the option as nats-server does. */
    public Declaration<T> fixed(String label) {
        return reload(ReloadRule.FIXED, label);
    }

    /** A reload rejects a change of what {@code compared} derives from the values. */
    public Declaration<T> fixed(String label, Function<OptionValues, @Nullable Object> compared) {
        this.compared = compared;
        return fixed(label);
    }

    /** A reload rejects a change, and does not show the values. */
    public Declaration<T> fixedSecret(String label) {
        return reload(ReloadRule.FIXED_SECRET, label);
    }

    private Declaration<T> reload(ReloadRule rule, @Nullable String label) {
        this.reload = rule;
        this.label = label;
        return this;
    }

    /** What the manual says of a reload, if the rule alone would mislead. */
    public Declaration<T> reloadText(String text) {
        reloadText = text;
        return this;
    }

    /** Gives the option a row in the manual. The text is Markdown, begins in lower case, and for a boolean with "whether". */
    public Declaration<T> doc(String text) {
        meaning = text;
        return this;
    }

    /** As {@link #doc(String)}, with words for a default that the value does not explain. */
    public Declaration<T> doc(String text, String byDefault) {
        defaultText = byDefault;
        return doc(text);
    }

    @Override
    public String key() {
        return block.keyOf(name());
    }

    @Override
    public T defaultValue() {
        return defaultValue;
    }

    @Override
    public T checked(T value) {
        String problem = range == null || value == null ? null : range.problem(key().replace('.', ' '), value);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return meantBy(value);
    }

    private T meantBy(T value) {
        boolean isZero = value instanceof Number number ? number.longValue() == 0 : Duration.ZERO.equals(value);
        return replacesZero && isZero ? ifZero : value;
    }

    /** Reads the value of a key at the top level, or of a property. */
    public void read(String key, ConfigValue value, OptionValues values, ReadContext context) {
        read(new ConfigEntry(key, this, value, value, values, context));
    }

    void read(ConfigEntry entry) {
        if (reader != null) {
            reader.accept(entry);
            return;
        }
        T value = cast(type.parser().apply(entry));
        entry.values()
                .set(
                        this,
                        block.checksAtItsEnd() || range == null ? meantBy(value) : entry.valid(() -> checked(value)));
    }

    /** Sets a value that has the type of this option; null selects the default. */
    public void assign(OptionValues values, @Nullable Object value) {
        values.set(this, checked(cast(value)));
    }

    /** Checks the value. One that stays the same is not set again, so that a default does not look chosen. */
    void checkIn(OptionValues values) {
        T value = checked(cast(values.get(this)));
        if (!Objects.equals(value, values.get(this))) {
            values.set(this, value);
        }
    }

    @SuppressWarnings("unchecked")
    private T cast(@Nullable Object value) {
        return value == null ? defaultValue : (T) value;
    }

    /** Adds what a reload does if the option differs. */
    public void compare(OptionValues running, OptionValues wanted, OptionChanges changes) {
        Object before = compared == null ? running.get(this) : compared.apply(running);
        Object after = compared == null ? wanted.get(this) : compared.apply(wanted);
        changes.add(reload, Objects.requireNonNullElse(label, block.fieldName(name())), before, after);
    }

    /** The first of its names. */
    public String name() {
        return names.get(0);
    }

    /** The key within its block, and its aliases; empty if {@code nats.conf} has none. */
    public List<String> names() {
        return hasKey ? names : List.of();
    }

    public OptionType<?> type() {
        return type;
    }

    /** The name of the property below {@code nats.broker}; null for none. */
    public @Nullable String property() {
        return property;
    }

    /** Whether the key is for a part of nats-server that works differently here. */
    public boolean isIgnored() {
        return isIgnored;
    }

    /** Null if the manual has no row for it. */
    public @Nullable String meaning() {
        return meaning;
    }

    public @Nullable String defaultText() {
        return defaultText;
    }

    public String reloadText() {
        return Objects.requireNonNullElse(reloadText, reload.rejects() ? "no" : "yes");
    }
}
