package dev.natsbroker.starter.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links in Markdown files, and references to the manual in sources and scripts, lead to a file and a heading that exist. */
@Tag("full")
class LinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Set<String> SKIPPED = Set.of("target", "node_modules", ".git");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
    private static final Pattern REFERENCE = Pattern.compile("docs/[a-z/-]+\\.md(?:#[\\w-]+)?");

    @Test
    void shouldResolveEachRelativeLink() throws IOException {
        List<Path> pages = files(".+\\.md");
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : matches(RELATIVE_LINK, 1, prose(page))) {
                if (!resolves(page, link)) {
                    broken.add(ROOT.relativize(page) + ": " + link);
                }
            }
        }

        assertThat(pages).contains(ROOT.resolve("README.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void shouldResolveEachReferenceInSourcesAndScripts() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files(".+\\.(java|sh|py|xml|yaml|tpl|conf|service|cmd)|NOTES\\.txt|Dockerfile|nats-server")) {
            for (String reference : matches(REFERENCE, 0, text(file))) {
                if (!resolves(ROOT.resolve("README.md"), reference)) {
                    broken.add(ROOT.relativize(file) + ": " + reference);
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    @Test
    void shouldListEachPageInTheTableOfContents() throws IOException {
        Path index = ROOT.resolve("docs/index.md");
        String contents = text(index);

        assertThat(files(".+\\.md"))
                .filteredOn(page -> page.startsWith(ROOT.resolve("docs")) && !page.equals(index))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(contents)
                        .contains("](" + index.getParent().toUri().relativize(page.toUri()) + ") |"));
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    /** As GitHub derives them from the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return matches(HEADING, 1, prose(page)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(text(page)).replaceAll("");
    }

    /** Tolerates invalid UTF-8, which test resources may contain. */
    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static List<String> matches(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(match -> match.group(group)).toList();
    }

    private static List<Path> files(String names) throws IOException {
        Pattern name = Pattern.compile(names);
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return SKIPPED.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()
                        && name.matcher(file.getFileName().toString()).matches()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
