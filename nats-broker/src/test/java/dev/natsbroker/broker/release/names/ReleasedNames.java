package dev.natsbroker.broker.release.names;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** The list of one release, in a file {@code VERSION.txt}. Its checksum reveals an editor's renaming that has reached the list too. */
record ReleasedNames(String version, List<Name> names) {

    static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

    private static final String ENDING = ".txt";

    /** The oldest release first. */
    static List<ReleasedNames> readAll(Path folder) throws IOException {
        List<ReleasedNames> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String version = file.getFileName().toString().replace(ENDING, "");
                if (VERSION.matcher(version).matches()) {
                    all.add(read(version, file));
                }
            }
        }
        all.sort(Comparator.comparing(release -> release.version.split("\\.", -1), ReleasedNames::compareNumbers));
        return all;
    }

    private static int compareNumbers(String[] one, String[] other) {
        return Arrays.compare(one, other, Comparator.comparingInt(Integer::parseInt));
    }

    private static ReleasedNames read(String version, Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        if (lines.isEmpty() || !lines.get(0).equals(headingOf(version, lines.subList(1, lines.size())))) {
            throw new IllegalStateException(file + " has been edited, but what a release has written cannot change:"
                    + " restore the file from Git");
        }
        return new ReleasedNames(
                version, lines.stream().skip(1).map(Name::parse).toList());
    }

    void writeTo(Path folder) throws IOException {
        if (!VERSION.matcher(version).matches()) {
            throw new IllegalArgumentException("'" + version + "' is not a release: name one such as 0.5.0");
        }
        Path file = folder.resolve(version + ENDING);
        if (Files.exists(file)) {
            throw new IllegalStateException(
                    file + " exists and is not replaced: delete it first if " + version + " is not released yet");
        }
        List<String> lines = names.stream().map(Name::toString).toList();
        Files.writeString(file, headingOf(version, lines) + '\n' + String.join("\n", lines) + '\n');
    }

    private static String headingOf(String version, List<String> lines) {
        CRC32 checksum = new CRC32();
        checksum.update(String.join("\n", lines).getBytes(UTF_8));
        return "# The names of release %s, for ReleasedNamesTest. Do not edit. CRC-32 %08x"
                .formatted(version, checksum.getValue());
    }
}
