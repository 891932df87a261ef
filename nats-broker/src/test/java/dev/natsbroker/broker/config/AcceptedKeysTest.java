package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.flags.FlagDefinition;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.conformance.Tokens;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Goes through every key of nats.conf and every flag: each one changes the options, is named in a warning, or is rejected. The table
 * {@code accepted-keys.txt} has a sample of each; {@code OptionsInUseTest} shows that somebody reads the options.
 */
class AcceptedKeysTest {

    private static final Path READERS = Path.of("src/main/java/dev/natsbroker/broker/config");
    private static final Pattern CASE = Pattern.compile("case (\"[^>]*) ->");
    private static final Pattern WORD = Pattern.compile("\"(\\w+)\"");
    private static final Pattern ROW = Pattern.compile("(changes|warns|rejected) (.+?) = (.+)");
    /** Words that parsers know as values, and a key that {@code MqttOptionsTest} covers. */
    private static final List<String> NO_SAMPLES = List.of("""
            default close retry will_extend no_extend aes chacha chachapoly owner single singleton chunk chunked true false on off auto
            auto_fallback always must never FULL CACHE consumer_replicas""".split("\\s"));

    private static final Set<FlagDefinition> COMMANDS = EnumSet.of(
            FlagDefinition.CONFIG,
            FlagDefinition.TEST,
            FlagDefinition.TEST_RELOAD,
            FlagDefinition.TAKEOVER_DRY_RUN,
            FlagDefinition.SIGNAL,
            FlagDefinition.HELP,
            FlagDefinition.VERSION,
            FlagDefinition.HELP_TLS);

    private static final Map<String, String> KEYS = Map.of(
            "OPERATOR_KEY", Tokens.key(NKey.Type.OPERATOR).publicKey(),
            "ACCOUNT_KEY", Tokens.key(NKey.Type.ACCOUNT).publicKey(),
            "USER_KEY", Tokens.key(NKey.Type.USER).publicKey(),
            "USER_SEED", Tokens.key(NKey.Type.USER).seed());

    private static final ConfigLoader LOADER = new ConfigLoader(path -> new byte[0], name -> null, MappingCheck.NONE);

    /**
     * One key with a value.
     *
     * @param context a file in which {@code %} stands for the key and its value
     * @param outcome what the table expects
     */
    record Sample(String context, String outcome, String key, String value) {
        String text() {
            return context.replace("%", key + ": " + value);
        }

        @Override
        public String toString() {
            return outcome + " " + text();
        }
    }

    private static List<String> table() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/config/accepted-keys.txt"));
    }

    static List<Sample> samples() throws IOException {
        List<Sample> samples = new ArrayList<>();
        String context = "";
        for (String line : table()) {
            Matcher row = ROW.matcher(line);
            if (line.startsWith("@")) {
                context = line.substring(2);
            } else if (row.matches()) {
                for (String key : row.group(2).split(" ", -1)) {
                    samples.add(new Sample(context, row.group(1), key, row.group(3)));
                }
            }
        }
        return samples;
    }

    private static LoadedConfig load(String text) {
        return LOADER.loadText(fileOf(text), BrokerOptions.defaults());
    }

    static String fileOf(String text) {
        String filled = text;
        for (Map.Entry<String, String> key : KEYS.entrySet()) {
            filled = filled.replace(key.getKey(), key.getValue());
        }
        return filled.replace(';', '\n');
    }

    /** Null if the file is not complete without the key, which is an effect too. */
    private static @Nullable BrokerOptions optionsWithout(Sample sample) {
        try {
            return load(sample.context().replace("%", "")).options();
        } catch (ConfigException e) {
            return null;
        }
    }

    @Test
    void shouldChangeTheOptionsOrWarnOrRejectForEachKey() throws IOException {
        List<String> wrong = samples().stream()
                .filter(sample -> !outcomeOf(sample).equals(sample.outcome()))
                .map(sample -> sample + ", but: " + outcomeOf(sample))
                .toList();

        assertThat(wrong).isEmpty();
    }

    private static String outcomeOf(Sample sample) {
        LoadedConfig loaded;
        try {
            loaded = load(sample.text());
        } catch (ConfigException e) {
            String message = String.valueOf(e.getMessage());
            return message.contains("not support") || message.contains("does not allow") ? "rejected" : message;
        }
        if (Stream.concat(loaded.notes().stream(), loaded.options().warnings().stream())
                .anyMatch(line -> line.contains("effect"))) {
            return "warns";
        }
        return loaded.options().equals(optionsWithout(sample)) ? "is ignored" : "changes";
    }

    @Test
    void shouldHaveASampleOfEachKeyOfTheServer() throws IOException {
        Set<String> sampled = new HashSet<>(Set.of("mqtt.consumer_replicas")); // see MqttOptionsTest
        for (Sample sample : samples()) {
            String path = blocksAround(sample) + sample.key();
            sampled.add(path);
            sampled.add(path.replaceFirst("^websocket.authorization", "mqtt.authorization")); // declared by one class
        }

        assertThat(Declarations.all())
                .allSatisfy(option -> assertThat(sampled)
                        .containsAll(option.names().stream()
                                .map(name -> option.key().replaceFirst("[^.]*$", name))
                                .toList()));
    }

    /** The names of the blocks that are open at the place of the key, each with a dot. */
    private static String blocksAround(Sample sample) {
        String before =
                sample.context().substring(0, sample.context().indexOf('%')).replaceAll("\\{[^{}]*}", "");
        return Pattern.compile("(\\w+):? \\[?\\{")
                .matcher(before)
                .results()
                .map(block -> block.group(1) + ".")
                .collect(Collectors.joining());
    }

    /** Blocks that stand in several places, and values that are written as blocks. */
    @Test
    void shouldHaveASampleOfEachKeyOfTheOtherBlocks() throws Exception {
        Set<String> keys = new TreeSet<>();
        try (Stream<Path> files = Files.walk(READERS)) {
            for (Path file : files.filter(each -> each.toString().matches(".*(Keys|Reader)\\.java"))
                    .toList()) {
                String name =
                        READERS.relativize(file).toString().replace(".java", "").replaceAll("\\W", ".");
                addDeclared(Class.forName(getClass().getPackageName() + "." + name), keys);
                CASE.matcher(Files.readString(file))
                        .results()
                        .flatMap(label -> WORD.matcher(label.group(1)).results())
                        .forEach(word -> keys.add(word.group(1)));
            }
        }
        samples().forEach(sample -> keys.remove(sample.key()));

        assertThat(keys).as("keys without a row in accepted-keys.txt").isSubsetOf(NO_SAMPLES);
    }

    private static void addDeclared(Class<?> type, Set<String> keys) throws IllegalAccessException {
        for (Field field : type.getDeclaredFields()) {
            field.setAccessible(true);
            if (Modifier.isStatic(field.getModifiers()) && field.get(null) instanceof OptionBlock block) {
                block.declarations().forEach(option -> keys.addAll(option.names()));
            }
        }
    }

    @Test
    void shouldListEachKeyWithoutEffectInTheManual() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/configuration.md"));
        String section = page.substring(page.indexOf("### Accepted without effect"));

        assertThat(samples())
                .filteredOn(sample -> sample.outcome().equals("warns"))
                .allSatisfy(sample -> assertThat(section).contains("`" + sample.key() + "`"));
    }

    @Test
    void shouldChangeTheOptionsOrRejectForEachFlag() {
        assertThat(EnumSet.complementOf(EnumSet.copyOf(COMMANDS))).allSatisfy(flag -> {
            if (flag == FlagDefinition.PROFILE) {
                assertThatThrownBy(() -> optionsOf(List.of("-profile=1"))).hasMessageContaining("not supported");
                return;
            }
            List<String> values = valuesOf(flag);
            assertThat(optionsWith(flag, values.get(0))).as(flag.name()).isNotEqualTo(optionsWith(flag, values.get(1)));
        });
    }

    private static List<String> valuesOf(FlagDefinition flag) {
        if (flag == FlagDefinition.ROUTES || flag == FlagDefinition.CLUSTER) {
            return List.of("nats://a:1", "nats://b:2");
        }
        return switch (flag.kind()) {
            case SWITCH -> List.of("true", "false");
            case NUMBER -> List.of("1", "2");
            case TEXT -> List.of("a", "b");
        };
    }

    /** Behind the flags that some others need. */
    private static BrokerOptions optionsWith(FlagDefinition flag, String value) {
        return optionsOf(
                List.of("-cluster=nats://c:3", "-tlscert=c", "-tlskey=c", "-" + flag.firstName() + "=" + value));
    }

    private static BrokerOptions optionsOf(List<String> arguments) {
        return CommandLine.parse(arguments.toArray(String[]::new))
                .load(LOADER, BrokerOptions.defaults())
                .options();
    }
}
