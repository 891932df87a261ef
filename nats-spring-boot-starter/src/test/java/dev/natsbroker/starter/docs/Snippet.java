package dev.natsbroker.starter.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A block of code on a page.
 *
 * @param page the page
 * @param line number of its first line there
 * @param text the lines
 */
record Snippet(Path page, int line, String text) {
    private static final Path ROOT = Path.of("..");
    private static final String FENCE = "```";

    /** All blocks in {@code language} of the README and the pages below {@code docs}. */
    static List<Snippet> all(String language) {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs)
                    .filter(page -> page.toString().endsWith(".md"))
                    .sorted()
                    .flatMap(page -> of(page, language).stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Snippet> of(Path page, String language) {
        List<Snippet> snippets = new ArrayList<>();
        List<String> lines = lines(page);
        int begin = -1;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (begin < 0 && line.equals(FENCE + language)) {
                begin = i + 1;
            } else if (begin >= 0 && line.equals(FENCE)) {
                snippets.add(new Snippet(page, begin + 1, String.join("\n", lines.subList(begin, i)) + "\n"));
                begin = -1;
            }
        }
        return snippets;
    }

    private static List<String> lines(Path page) {
        try {
            return Files.readAllLines(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where a line of the text stands, counted from 1. */
    String place(long lineOfText) {
        return ROOT.relativize(page) + ":" + (line + lineOfText - 1);
    }

    @Override
    public String toString() {
        return place(1);
    }
}
