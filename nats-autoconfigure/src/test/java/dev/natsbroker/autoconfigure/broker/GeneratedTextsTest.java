package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.PropertyForm;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * The rows of the manual and the metadata for editors are those that follow from the declarations of the options. With {@code -Dgenerate} this
 * test rewrites both files.
 */
@Tag("full")
class GeneratedTextsTest {

    private static final Path PAGE = Path.of("../docs/reference/configuration.md");
    private static final Path METADATA =
            Path.of("src/main/resources/META-INF/additional-spring-configuration-metadata.json");
    private static final Pattern TABLE = Pattern.compile("(?m)(^<!-- rows of ([\\w.]+)#(\\w+) -->\n\n)(\\|.*\n)*");
    private static final String PREFIX = NatsBrokerProperties.PREFIX + ".";

    private static void assertCurrent(Path file, String generated) throws IOException {
        if (System.getProperty("generate") != null) {
            Files.writeString(file, generated);
        }
        assertThat(read(file).lines().toList())
                .as("%s; MAINTAINING.md has the command that rewrites it", file)
                .isEqualTo(generated.lines().toList());
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }

    @Test
    void shouldHaveTheRowsOfTheDeclarationsInTheManual() throws IOException {
        List<Declaration<?>> listed = new ArrayList<>();

        String page = TABLE.matcher(read(PAGE)).replaceAll(table -> {
            OptionBlock block = blockOf(table.group(2), table.group(3));
            listed.addAll(block.declarations());
            return Matcher.quoteReplacement(
                    table.group(1) + tableOf(block, table.group(3).equals("TOP") || block == Declarations.tlsKeys()));
        });

        assertThat(listed).as("options whose class has a table in the manual").containsAll(Declarations.all());
        assertCurrent(PAGE, page);
    }

    @Test
    void shouldHaveTheMetadataOfTheDeclarations() throws IOException {
        // The client's entries are written by hand.
        List<String> entries = new ArrayList<>(read(METADATA)
                .lines()
                .filter(line -> line.startsWith("    {\"name\":") && !line.contains("\"name\":\"nats.broker."))
                .map(line -> line.strip().replaceFirst(",$", ""))
                .toList());
        for (DeclaredProperty property : DeclaredProperty.all()) {
            if (isTls(property.option())) {
                Declarations.tlsKeys().declarations().forEach(key -> addTlsEntry(property.name(), key, entries));
            } else if (leavesOf(property.name()).equals(List.of(property.name()))) {
                entries.add(entryOf(property.name(), property.option(), property.type()));
            }
        }

        String properties =
                entries.stream().collect(Collectors.joining(",\n    ", "{\n  \"properties\": [\n    ", "\n  ],\n  "));
        assertCurrent(
                METADATA, properties + read(METADATA).substring(read(METADATA).indexOf("\"hints\"")));
    }

    @Test
    void shouldHaveTheDeclaredDefaultsInTheReleasedRecords() {
        assertThat(BrokerYaml.read()).isEqualTo(BrokerOptions.defaults());
    }

    private static OptionBlock blockOf(String owner, String constant) {
        Class<?> type = ClassUtils.resolveClassName("dev.natsbroker.broker.config." + owner, null);
        return (OptionBlock) Objects.requireNonNull(ReflectionTestUtils.getField(type, constant));
    }

    private static String tableOf(OptionBlock block, boolean isOfServer) {
        StringBuilder table = new StringBuilder(
                isOfServer
                        ? "| Key (aliases) | Default | Reload | Meaning | Spring property |\n| --- | --- | --- | --- | --- |\n"
                        : "| Key (aliases) | Default | Meaning |\n| --- | --- | --- |\n");
        for (Declaration<?> option : block.declarations()) {
            if (option.meaning() == null) {
                continue;
            }
            table.append(
                    isOfServer
                            ? row(
                                    keyOf("", option),
                                    defaultOf(option),
                                    option.reloadText(),
                                    option.meaning(),
                                    propertiesOf(option))
                            : row(keyOf("", option), defaultOf(option), option.meaning()));
            if (option.type().fields() != null) {
                for (DeclaredProperty field : DeclaredProperty.of(option.property(), option)) {
                    Declaration<?> key = field.option();
                    table.append(row(
                            keyOf(option.key() + ".", key),
                            defaultOf(key),
                            option.reloadText(),
                            key.meaning(),
                            code(PREFIX + field.name())));
                }
            }
        }
        return table.toString();
    }

    private static String row(String... cells) {
        return ("| " + String.join(" | ", cells) + " |\n").replace("|  ", "| ").replace("|  ", "| ");
    }

    private static String code(String text) {
        return "`" + text + "`";
    }

    private static String keyOf(String block, Declaration<?> option) {
        List<String> names = option.names();
        String aliases =
                names.stream().skip(1).map(GeneratedTextsTest::code).collect(Collectors.joining(", ", " (", ")"));
        return names.isEmpty() ? "none" : code(block + option.key()) + (names.size() > 1 ? aliases : "");
    }

    private static String defaultOf(Declaration<?> option) {
        Object value = plainDefault(option);
        String shown = value == null
                ? ""
                : code(option.defaultValue() instanceof Duration ? "\"" + value + "\"" : value.toString());
        return Objects.requireNonNullElse(option.defaultText(), shown);
    }

    private static String propertiesOf(Declaration<?> option) {
        String name = option.property();
        if (name == null || option.type().fields() != null) {
            return "";
        } else if (isTls(option)) {
            return code(PREFIX + name + ".") + "…";
        }
        List<String> names = option == DeclaredProperty.KNOWN_URLS
                ? DeclaredProperty.all().stream()
                        .filter(each -> each.option() == option)
                        .map(DeclaredProperty::name)
                        .toList()
                : leavesOf(name);
        return names.stream().map(leaf -> code(PREFIX + leaf)).collect(Collectors.joining(", "));
    }

    private static boolean isTls(Declaration<?> option) {
        return option.type().propertyType() == TlsOptions.class;
    }

    /** The property itself, or those in it if it is a released record, whose Javadoc describes them. */
    private static List<String> leavesOf(String name) {
        RecordComponent component = OptionProperties.componentOf(name);
        return component == null ? List.of(name) : leavesOf(name, component.getType());
    }

    private static List<String> leavesOf(String name, Class<?> type) {
        return !type.isRecord()
                ? List.of(name)
                : Arrays.stream(type.getRecordComponents())
                        .flatMap(part -> leavesOf(name + "." + ValueForms.nameOf(part), part.getType()).stream())
                        .toList();
    }

    private static void addTlsEntry(String block, Declaration<?> key, List<String> entries) {
        RecordComponent component = key.property() == null ? null : OptionProperties.componentOf(key.property());
        if (component != null) {
            entries.add(entryOf(
                    block + key.property().substring("tls".length()),
                    key,
                    ResolvableType.forType(component.getGenericType())));
        }
    }

    /** Spring Boot's processor knows the type and the default of what the released record has. */
    private static String entryOf(String name, Declaration<?> option, ResolvableType type) {
        Map<String, Object> entry = new LinkedHashMap<>(Map.of("name", PREFIX + name));
        if (OptionProperties.componentOf(name) == null) {
            entry.put(
                    "type",
                    type.hasGenerics()
                            ? type.toString().replace(" ", "")
                            : ClassUtils.resolvePrimitiveIfNecessary(type.toClass())
                                    .getName());
            entry.computeIfAbsent("defaultValue", absent -> propertyDefault(option));
        }
        String text = Objects.requireNonNull(option.meaning(), name + " has no doc") + ".";
        if (StringUtils.hasText(option.defaultText())) {
            text += " By default " + option.defaultText() + ".";
        }
        entry.put(
                "description",
                StringUtils.capitalize(
                        text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1").replaceAll("`|\\*\\*", "")));
        return JsonMapper.shared().writeValueAsString(entry);
    }

    private static @Nullable Object propertyDefault(Declaration<?> option) {
        boolean hasOwnWords = option.type().form() == PropertyForm.CUSTOM
                && option.defaultValue() != null
                && String.valueOf(option.defaultText()).startsWith("`");
        return hasOwnWords ? option.defaultText().replaceAll("[`\"]", "") : plainDefault(option);
    }

    /** The default as a property is written; null if it is empty or has a structure. */
    private static @Nullable Object plainDefault(Declaration<?> option) {
        Object value = option.defaultValue();
        PropertyForm form = option.type().form();
        if (value instanceof Duration time) {
            return time.isZero()
                    ? "0s"
                    : GoFormat.duration(time)
                            .replaceFirst("(?<=m)0s$", "")
                            .replaceFirst("(?<=h)0m$", "")
                            .replace('µ', 'u');
        } else if (value instanceof Number bytes
                && bytes.longValue() > 0
                && (form == PropertyForm.SIZE || form == PropertyForm.SIGNED_SIZE)) {
            int power = Math.min(3, Long.numberOfTrailingZeros(bytes.longValue()) / 10);
            return (bytes.longValue() >> (10 * power))
                    + List.of("B", "KB", "MB", "GB").get(power);
        } else if (value instanceof Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
        return value instanceof Boolean || value instanceof Number || (value instanceof String text && !text.isEmpty())
                ? value
                : null;
    }
}
