package dev.natsbroker.broker.config.conf;

import dev.natsbroker.broker.config.conf.Source.Item;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the tree of values from the tokens of one file.
 *
 * <p>Keys are kept on a separate stack: as in nats-server, a map that ends right after a key takes the place of that key instead of its own.
 */
final class TreeBuilder {
    private static final int MAX_DEPTH = 500;
    private static final long MAX_VALUES = 1_000_000;
    private static final String BCRYPT_PREFIX = "2a$";

    private final String file;
    private final Source source;
    private final References references;
    private final Map<String, ConfigValue> root = new LinkedHashMap<>();
    private final Deque<Object> containers = new ArrayDeque<>();
    private final Deque<Item> keys = new ArrayDeque<>();
    /** Keys that touch an unquoted secret, as in {@code password: ab,cd}, and so may be its rest. */
    private final Set<Item> behindSecrets = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable Item lastSecret;
    private @Nullable String lastKey;

    /**
     * @param file path of the file for positions
     * @param source gives errors their positions
     * @param references finds included files and the environment
     */
    TreeBuilder(String file, Source source, References references) {
        this.file = file;
        this.source = source;
        this.references = references;
        containers.push(root);
    }

    /** Resolves includes and environment variables. */
    interface References {
        /** The top-level values of an included file, by its path as written. */
        Map<String, ConfigValue> include(String path);

        /** The value of an environment variable, with the given position; null if it is not set. */
        @Nullable
        ConfigValue environment(String name, ConfigPosition position);
    }

    Map<String, ConfigValue> root() {
        return root;
    }

    void key(Item item) {
        if (lastSecret != null && touches(lastSecret, item)) {
            behindSecrets.add(item);
            lastSecret = item;
        }
        keys.push(item);
        lastKey = item.text();
    }

    /** Whether only one separator stands between them. */
    private static boolean touches(Item first, Item second) {
        int length = first.text().getBytes(StandardCharsets.UTF_8).length;
        return first.line() == second.line() && first.column() + length + 1 == second.column();
    }

    private String currentKey() {
        return keys.isEmpty() ? "" : keys.element().text();
    }

    void text(Item item) {
        add(new ConfigData.Text(item.text()), item);
    }

    void bool(Item item) {
        boolean truth = switch (item.text().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            default -> false;
        };
        add(new ConfigData.Bool(truth), item);
    }

    void integer(Item item) {
        try {
            add(new ConfigData.Whole(Numbers.integer(item.text())), item);
        } catch (NumberFormatException e) {
            throw unreadable(e);
        }
    }

    void decimal(Item item) {
        try {
            add(new ConfigData.Decimal(Numbers.decimal(item.text())), item);
        } catch (NumberFormatException e) {
            throw unreadable(e);
        }
    }

    void date(Item item) {
        try {
            add(new ConfigData.Date(Numbers.date(item.text())), item);
        } catch (NumberFormatException e) {
            throw unreadable(e);
        }
    }

    /** Without the value, which may be a password that looks like a number. */
    private ConfigException unreadable(NumberFormatException failure) {
        return source.errorOfItem(failure.getMessage() + "; if the value is text, put it in quotes");
    }

    void variable(Item item) {
        String name = item.text();
        if (name.startsWith(BCRYPT_PREFIX)) {
            add(new ConfigData.Text("$" + name), item);
            return;
        }
        ConfigValue value = lookUp(item);
        if (value == null) {
            String missing = " on line " + item.line() + " can not be found";
            throw source.errorOfItem(
                    SecretTexts.mayShowVariable(currentKey(), name)
                            ? "variable reference for '" + name + "'" + missing
                            : "variable reference" + missing + "; define it, or put the value in quotes if it is text");
        }
        add(value);
    }

    private @Nullable ConfigValue lookUp(Item item) {
        for (Object container : containers) {
            if (container instanceof Map<?, ?> map && map.get(item.text()) instanceof ConfigValue value) {
                return value.reference(position(item));
            }
        }
        try {
            return references.environment(item.text(), position(item));
        } catch (ConfigException e) {
            throw source.errorOfItem("variable reference for '" + item.text() + "' on line " + item.line()
                    + " could not be parsed: " + e.getMessage());
        }
    }

    void include(Item item) {
        lastKey = null;
        try {
            Map<String, ConfigValue> included = references.include(item.text());
            included.forEach((key, value) -> {
                keys.push(
                        new Item(key, value.position().line(), value.position().column()));
                add(value);
            });
        } catch (ConfigException e) {
            throw source.errorOfItem("error parsing include file '" + item.text() + "', " + e.getMessage());
        }
    }

    void arrayStart() {
        lastKey = null;
        containers.push(new ArrayList<ConfigValue>());
    }

    @SuppressWarnings("unchecked")
    void arrayEnd(Item item) {
        var array = (List<ConfigValue>) containers.pop();
        add(ConfigValue.container(new ConfigData.Array(Collections.unmodifiableList(array)), array, position(item)));
    }

    void mapStart() {
        lastKey = null;
        containers.push(new LinkedHashMap<String, ConfigValue>());
    }

    @SuppressWarnings("unchecked")
    void mapEnd(Item item) {
        var map = (Map<String, ConfigValue>) containers.pop();
        add(ConfigValue.container(
                new ConfigData.Block(Collections.unmodifiableMap(map)), map.values(), position(item)));
    }

    void comment() {
        lastKey = null;
    }

    /** The input ended at a valid position. */
    void end(Item item) {
        // A stray closing brace at the end is left over from JSON and is harmless.
        if (lastKey != null && !lastKey.equals("}")) {
            throw new ConfigException("config is invalid (" + file + ":" + item.line() + ":" + item.column() + ")");
        }
    }

    private ConfigPosition position(Item item) {
        return new ConfigPosition(file, item.line(), item.column());
    }

    private void add(ConfigData data, Item item) {
        if (SecretTexts.isKeyOfSecret(currentKey()) || behindSecrets.contains(keys.peek())) {
            lastSecret = item;
        }
        add(new ConfigValue(data, position(item)));
    }

    @SuppressWarnings("unchecked")
    private void add(ConfigValue value) {
        lastKey = null;
        if (value.depth() > MAX_DEPTH || value.size() > MAX_VALUES) {
            throw ConfigException.at(
                    value.position(),
                    "value is too large: at most " + MAX_DEPTH + " levels and " + MAX_VALUES
                            + " values are allowed, with references to variables followed");
        }
        Object container = containers.element();
        if (container instanceof List) {
            ((List<ConfigValue>) container).add(value);
            return;
        }
        Item key = keys.pop();
        ConfigPosition place = new ConfigPosition(value.position().file(), key.line(), key.column());
        ConfigValue stored = value.at(key.text(), place);
        if (behindSecrets.contains(key)) {
            stored.markBehindSecret();
        }
        ((Map<String, ConfigValue>) container).put(key.text(), stored);
    }
}
