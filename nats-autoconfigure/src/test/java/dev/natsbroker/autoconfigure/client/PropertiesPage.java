package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The page of the client's properties, whose names and defaults follow from the code. A new row gets the description for editors. An existing
 * one keeps its place and its description, which may have links.
 */
final class PropertiesPage {
    private static final Pattern ROW = Pattern.compile("\\| `(nats\\.[a-z.<>-]+)` \\| (?:`([^`]*)`)? *\\| (.*?) ?\\|");

    private record Property(String name, @Nullable String defaultValue, String description) {
        String row(String listedDefault, String listedDescription) {
            String value = Objects.requireNonNullElse(defaultValue, listedDefault);
            return "| `%s` | %s | %s |".formatted(name, value.isEmpty() ? "" : "`" + value + "`", listedDescription);
        }
    }

    private final Path file;
    private final Map<String, Property> properties = new TreeMap<>();

    PropertiesPage(Path file) {
        this.file = file;
    }

    void add(String name, @Nullable String defaultValue, String description) {
        properties.put(name, new Property(name, defaultValue, description));
    }

    /** A property within a map, for which Spring Boot has no metadata. */
    void add(String name) {
        add(name, null, "");
    }

    /** With {@code -Dgenerate} it first rewrites the rows. */
    void assertCurrent() throws IOException {
        List<String> generated = generate();
        if (System.getProperty("generate") != null) {
            Files.writeString(file, String.join("\n", generated) + "\n");
        }
        assertThat(Files.readAllLines(file))
                .as("%s; run this test with -Dgenerate to rewrite it", file)
                .containsExactlyElementsOf(generated);
        assertThat(generated)
                .filteredOn(line -> line.endsWith("|  |"))
                .as("rows without a description")
                .isEmpty();
    }

    private List<String> generate() throws IOException {
        Map<String, Property> unlisted = new TreeMap<>(properties);
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            Matcher row = ROW.matcher(line);
            if (!row.matches()) {
                lines.add(line);
            } else if (unlisted.containsKey(row.group(1))) {
                lines.add(
                        unlisted.remove(row.group(1)).row(Objects.requireNonNullElse(row.group(2), ""), row.group(3)));
            }
        }
        unlisted.values().forEach(property -> addBesideNearestName(property.row("", property.description()), lines));
        return lines;
    }

    private static void addBesideNearestName(String row, List<String> lines) {
        int nearest = IntStream.range(0, lines.size())
                .boxed()
                .max(Comparator.comparingInt(i -> Arrays.mismatch(lines.get(i).toCharArray(), row.toCharArray())))
                .orElseThrow();
        lines.add(nearest + 1, row);
    }
}
