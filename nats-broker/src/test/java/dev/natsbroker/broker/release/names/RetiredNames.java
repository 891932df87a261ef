package dev.natsbroker.broker.release.names;

import java.util.List;

/** The released names that were dropped on purpose, each with all that is within it. */
record RetiredNames(List<String> paths) {

    static final String FILE = "retired.txt";

    /** Each line is a path and a reason, a comment, or empty. */
    static RetiredNames parse(List<String> lines) {
        return new RetiredNames(lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(RetiredNames::pathIn)
                .toList());
    }

    private static String pathIn(String line) {
        String[] pathAndReason = line.strip().split("\\s+", 2);
        if (pathAndReason.length < 2) {
            throw new IllegalArgumentException(
                    FILE + " has no reason for " + line + ": say behind it why no server needs it any more");
        }
        return pathAndReason[0];
    }

    boolean contains(Name name) {
        return paths.stream().anyMatch(name::isWithin);
    }
}
