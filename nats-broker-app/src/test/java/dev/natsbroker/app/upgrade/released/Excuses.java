package dev.natsbroker.app.upgrade.released;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tests of a release that may fail, as {@code excused-tests.txt} names them.
 *
 * @param byTiming those of them that may pass too
 */
record Excuses(Set<String> tests, Set<String> byTiming) {
    private static final Pattern LINE = Pattern.compile(
            "(\\d+\\.\\d+\\.\\d+) +([\\w.$]+(?:#.+?)?) +(?:wrong result|internal detail)(, by timing)?: +\\S.*");

    static Excuses parse(String version, List<String> lines) {
        Set<String> tests = new HashSet<>();
        Set<String> byTiming = new HashSet<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher excuse = LINE.matcher(line);
            if (!excuse.matches()) {
                throw new IllegalArgumentException(
                        "\"" + line + "\" is no excuse: write the version, package.Class#method,"
                                + " and then \"wrong result: \" or \"internal detail: \" with what the test asserts");
            }
            if (excuse.group(1).equals(version)) {
                tests.add(excuse.group(2));
                if (excuse.group(3) != null) {
                    byTiming.add(excuse.group(2));
                }
            }
        }
        return new Excuses(Set.copyOf(tests), Set.copyOf(byTiming));
    }

    boolean cover(Outcome outcome) {
        return tests.contains(outcome.test());
    }

    boolean expectFailureOf(Outcome outcome) {
        return cover(outcome) && !byTiming.contains(outcome.test());
    }
}
