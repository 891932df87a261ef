package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.flags.FlagDefinition;
import dev.natsbroker.broker.conformance.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Goes through every key of nats.conf and every flag: each one changes the options, is named in a warning, or is rejected. The table
 * {@code accepted-keys.txt} has a sample of each; {@code OptionsInUseTest} shows that somebody reads the options.
 */
class AcceptedKeysTest {

    private static final Path READERS = Path.of("src/main/java/dev/natsbroker/broker/config");
    private static final Pattern READER = Pattern.compile("(\\w+(?:Reader|Keys)|UnsupportedParts)\\.java");
    private static final Pattern WORD = Pattern.compile("\"([a-z][a-z0-9_]*)\"");
    private static final Pattern ROW = Pattern.compile("(changes|warns|rejected) (.+?) = (.+)");
    private static final Set<FlagDefinition> COMMANDS = EnumSet.of(
            FlagDefinition.CONFIG,
            FlagDefinition.TEST,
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
     * @param reader the class that reads it
     * @param context a file in which {@code %} stands for the key and its value
     * @param outcome what the table expects
     */
    record Sample(String reader, String context, String outcome, String key, String value) {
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
        String[] heading = {};
        for (String line : table()) {
            Matcher row = ROW.matcher(line);
            if (line.startsWith("@")) {
                heading = line.substring(1).split(" ", 2);
            } else if (row.matches()) {
                for (String key : row.group(2).split(" ", -1)) {
                    samples.add(new Sample(heading[0], heading[1], row.group(1), key, row.group(3)));
                }
            }
        }
        return samples;
    }

    private static LoadedConfig load(String text) {
        String filled = text;
        for (Map.Entry<String, String> key : KEYS.entrySet()) {
            filled = filled.replace(key.getKey(), key.getValue());
        }
        return LOADER.loadText(filled.replace(';', '\n'), BrokerOptions.defaults());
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
    void shouldHaveASampleOfEachWordThatAReaderKnows() throws IOException {
        Set<String> known = new HashSet<>();
        samples().forEach(sample -> known.add(sample.reader() + " " + sample.key()));
        for (String line : table()) {
            if (line.startsWith("words ")) {
                String[] words = line.split(" ", -1);
                Arrays.stream(words).skip(2).forEach(word -> known.add(words[1] + " " + word));
            }
        }

        Set<String> missing = new TreeSet<>();
        try (Stream<Path> files = Files.walk(READERS)) {
            for (Path file : files.toList()) {
                Matcher reader = READER.matcher(file.getFileName().toString());
                if (reader.matches()) {
                    WORD.matcher(Files.readString(file))
                            .results()
                            .forEach(word -> missing.add(reader.group(1) + " " + word.group(1)));
                }
            }
        }
        missing.removeAll(known);

        assertThat(missing)
                .as("keys without a row in accepted-keys.txt; what is no key belongs in a line 'words'")
                .isEmpty();
    }

    @Test
    void shouldListEachKeyWithoutEffectInTheManual() throws IOException {
        String page = Files.readString(Path.of("../docs/configuration.md"));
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
