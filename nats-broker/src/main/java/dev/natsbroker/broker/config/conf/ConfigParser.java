package dev.natsbroker.broker.config.conf;

import dev.natsbroker.broker.runtime.SavedText;
import dev.natsbroker.broker.text.NativeText;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses nats.conf files, resolving includes and variables.
 *
 * <p>A parser may be used many times, by one thread at a time.
 */
public final class ConfigParser {
    private static final int MAX_INCLUDES = 50;

    private final ConfigFiles files;
    private final Function<String, @Nullable String> environment;
    private final Deque<String> openFiles = new ArrayDeque<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> openVariables = new LinkedHashSet<>();
    private final Set<Path> supplying = new HashSet<>();
    private final Set<Path> empty = new HashSet<>();
    private final Set<String> variables = new HashSet<>();

    /**
     * Creates a parser.
     *
     * @param files the source of included files
     * @param environment value of an environment variable, null if it is not set
     */
    public ConfigParser(ConfigFiles files, Function<String, @Nullable String> environment) {
        this.files = files;
        this.environment = environment;
    }

    /** A parser for the files and the environment of this process. */
    public static ConfigParser ofProcess() {
        return new ConfigParser(ConfigFiles.onDisk(), System::getenv);
    }

    /**
     * Parses a file.
     *
     * @throws ConfigException if it cannot be read or parsed
     */
    public ConfigDocument parseFile(String path) {
        notes.clear();
        supplying.clear();
        empty.clear();
        variables.clear();
        Map<String, ConfigValue> values = read(path);
        return new ConfigDocument(path, values, notes, new ConfigSources(supplying, empty, variables));
    }

    /**
     * Parses a string; includes are resolved against the current directory.
     *
     * @throws ConfigException if it cannot be parsed
     */
    public ConfigDocument parseText(String text) {
        return new ConfigDocument("", parse("", text.getBytes(StandardCharsets.UTF_8)));
    }

    private Map<String, ConfigValue> read(String path) {
        if (openFiles.contains(path)) {
            throw new ConfigException("file '" + path + "' includes itself");
        }
        if (openFiles.size() >= MAX_INCLUDES) {
            throw new ConfigException("file '" + path + "' is included more than " + MAX_INCLUDES + " levels deep");
        }
        openFiles.push(path);
        try {
            byte[] saved = files.read(path);
            if (SavedText.isUtf16(saved)) {
                notes.add(path + ": read as UTF-16; save it as UTF-8 for other programs");
            }
            byte[] text = SavedText.toUtf8(saved);
            Map<String, ConfigValue> values = parse(path, text);
            if (!values.isEmpty()) {
                supplying.add(Path.of(path));
            } else if (Source.text(text).isBlank()) {
                empty.add(Path.of(path));
            }
            return values;
        } finally {
            openFiles.pop();
        }
    }

    private Map<String, ConfigValue> parse(String file, byte[] text) {
        Source source = new Source(file, text);
        TreeBuilder builder = new TreeBuilder(file, source, new Outside(file));
        new Lexer(source, builder).run();
        return builder.root();
    }

    /** Resolves an include against the directory of its file; even an absolute path is treated as relative to that directory. */
    private static String join(String file, String included) {
        try {
            Path parent = Path.of(file).getParent();
            String folder = parent == null ? "." : parent.toString();
            String joined = NativeText.path(folder + "/" + included).normalize().toString();
            return joined.isEmpty() ? "." : joined;
        } catch (NativeText.UnencodablePathException e) {
            throw new ConfigException("open " + included + ": " + e.getReason());
        } catch (InvalidPathException e) {
            throw new ConfigException("open " + included + ": invalid argument");
        }
    }

    /** Resolves the includes and environment variables of the file being parsed. */
    private final class Outside implements TreeBuilder.References {
        private final String file;

        Outside(String file) {
            this.file = file;
        }

        @Override
        public Map<String, ConfigValue> include(String path) {
            return read(join(file, path));
        }

        @Override
        public @Nullable ConfigValue environment(String name, ConfigPosition position) {
            if (!openVariables.add(name)) {
                throw new ConfigException("variable reference cycle for '" + name + "'");
            }
            try {
                variables.add(name);
                String text = environment.apply(name);
                if (text == null) {
                    return null;
                }
                if (NativeText.isGarbled(text)) {
                    throw new ConfigException("its value is not ASCII, and " + NativeText.NO_LOCALE);
                }
                String assignment = SecretTexts.ENVIRONMENT_KEY + "=" + text;
                ConfigValue value =
                        parse("", assignment.getBytes(StandardCharsets.UTF_8)).get(SecretTexts.ENVIRONMENT_KEY);
                return value == null ? null : value.at(null, position);
            } finally {
                openVariables.remove(name);
            }
        }
    }
}
