package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A table of the reference that follows from the code. Names whose other cells are equal share a row. */
public final class GeneratedTable {
    private final String header;
    private final Map<String, List<String>> namesByCells = new LinkedHashMap<>();

    /** @param header the line by which the table is found on its page */
    public GeneratedTable(String header) {
        this.header = header;
    }

    public void add(String name, String... cells) {
        namesByCells
                .computeIfAbsent(String.join(" | ", cells), absent -> new ArrayList<>())
                .add(code(name));
    }

    public static String code(String text) {
        return "`" + text + "`";
    }

    /** With {@code -Dgenerate} it first rewrites the rows. */
    public void assertIsOn(Path page) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(page));
        assertThat(lines).contains(header);
        int first = lines.indexOf(header) + 2;
        int count = (int) lines.stream()
                .skip(first)
                .takeWhile(line -> line.startsWith("|"))
                .count();
        List<String> listed = lines.subList(first, first + count);
        if (System.getProperty("generate") != null) {
            listed.clear();
            listed.addAll(rows());
            Files.writeString(page, String.join("\n", lines) + "\n");
        }
        assertThat(listed)
                .as("%s; run this test with -Dgenerate to rewrite it", page)
                .isNotEmpty()
                .containsExactlyElementsOf(rows());
    }

    private List<String> rows() {
        return namesByCells.entrySet().stream()
                .map(row -> "| " + String.join(", ", row.getValue()) + " | " + row.getKey() + " |")
                .map(row -> row.replace("  ", " "))
                .toList();
    }
}
